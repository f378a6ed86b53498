import 'dart:convert';

import 'json.dart';
import 'models.dart';

/// Parses server-sent events. An event that the stream does not finish with an empty line is ignored, even if it ends inside a character.
Stream<LiveEvent> parseEvents(Stream<List<int>> bytes) {
  final data = <String>[];
  return const LineSplitter().bind(const Utf8Decoder(allowMalformed: true).bind(bytes)).expand((line) {
    if (line.startsWith('data:')) data.add(line.substring('data:'.length));
    if (line.isNotEmpty || data.isEmpty) return const [];
    final event = LiveEvent.fromJson(decodeObject(data.join('\n')));
    data.clear();
    return [event];
  });
}
