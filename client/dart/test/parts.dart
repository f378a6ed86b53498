/// Tests of the parts that need no server.
library;

import 'dart:convert';
import 'dart:io';
import 'dart:math';

import 'package:chatnode/chatnode.dart';
import 'package:chatnode/src/events.dart';
import 'package:chatnode/src/models.dart';
import 'package:chatnode/src/observable.dart';
import 'package:chatnode/src/view_items.dart';

import 'support.dart';

Message message(int seq, {String text = '', int version = 1}) =>
    Message(conv: 'tea', id: 'id$seq', key: '$seq', position: seq, sender: 'u$seq', seq: seq, text: text, time: 1, version: version);

LiveEvent event(List<LiveItem> put, {int floor = 0}) => LiveEvent(cursor: 'c', drop: const [], floor: floor, put: put, reset: false);

final tests = <String, Future<void> Function()>{
  'the parser returns the complete events of a stream that is split and cut anywhere': () async {
    const texts = ['чай', '🫖', '\u2028', '\u0085', 'data: x\n\n', '"\r'];
    for (var seed = 0; seed < 300; seed++) {
      final random = Random(seed);
      final end = ['\n', '\r', '\r\n'][seed % 3];
      final events = List.generate(4, (i) => event([message(i + 1, text: texts[random.nextInt(texts.length)])]));
      final parts = [for (final one in events) utf8.encode(':$end${end}id: c${end}data:${' ' * random.nextInt(2)}${jsonEncode(one)}$end$end')];
      final complete = random.nextInt(parts.length);
      final bytes = [...parts.take(complete).expand((part) => part), ...parts[complete].take(random.nextInt(parts[complete].length - end.length + 1))];
      final chunks = <List<int>>[];
      for (var at = 0; at < bytes.length; at += chunks.last.length) {
        chunks.add(bytes.skip(at).take(1 + random.nextInt(9)).toList());
      }
      final parsed = parseEvents(Stream.fromIterable(chunks));
      expect([seed, await parsed.toList()], [seed, events.take(complete).toList()]);
    }
  },

  'models ignore what they do not know, reject wrong types, and cannot be changed': () async {
    final item = {...message(1).toJson(), 'later': 1, 'data': jsonDecode('{"list":[1]}')};
    final hologram = {'type': 'hologram'};
    final parsed = LiveEvent.fromJson({
      ...event([]).toJson(),
      'put': [hologram, item],
    });
    final data = (parsed.put.single as Message).data;
    await thrown<UnsupportedError>(() => (data['list']! as List<Object?>).removeLast());
    await thrown<FormatException>(() => Message.fromJson({...item, 'seq': '1'}));
    await thrown<FormatException>(() => Ack.fromJson({}));
  },

  'a view that stays open keeps a bounded number of items and names, plus the older pages': () async {
    final items = ViewItems();
    for (var first = 1; first <= 5000; first += 10) {
      final seqs = List.generate(10, (i) => first + i);
      items.apply(event([...seqs.map(message), for (final seq in seqs) User(key: 'user:u$seq', name: 'U', user: 'u$seq', version: 0)]));
    }
    expect([items.listed.length >= 1000, items.all.length <= 2200], [true, true]);
    expect(items.listed.length, 5000 - items.floor + 1);
    final floor = items.floor - 500;
    items.applyOlder(event(List.generate(500, (i) => message(floor + i)), floor: floor));
    items.apply(event([message(5001)]));
    expect(items.floor, floor);

    final restored = ViewItems()..apply(items.snapshot());
    expect([restored.floor, restored.cursor, restored.listed.length, restored.all.whereType<User>().length], [4902, 'c', 100, 99]);
  },

  'a conversation loses its last message when that expires': () async {
    const last = LastMessage(sender: 'ann', seq: 2, time: 1, text: 'secret', expires: 50);
    const row = Conversation(
      key: 'k',
      position: 1,
      version: 1,
      row: ConversationRow(conv: 'tea', role: 'owner', time: 1, last: last),
    );
    expect(
      [
        for (final now in [49, 50]) (withoutExpired(row, now)! as Conversation).row.last?.text,
      ],
      ['secret', null],
    );
  },

  'an observable suits StreamBuilder, and a slow listener skips to the latest value': () async {
    final number = MutableObservable(0);
    expect([number.stream.isBroadcast, identical(number.stream, number.stream), await number.stream.first], [true, true, 0]);
    final seen = <int>[];
    await for (final value in number.stream) {
      seen.add(value);
      await Future<void>(() {
        if (value > 0) return;
        for (var i = 1; i <= 100; i++) {
          number.value = i;
        }
        number.close();
      });
    }
    expect(
      [seen, await number.stream.toList()],
      [
        [0, 100],
        [100],
      ],
    );
  },

  'the file store keeps any key in a private directory, and removes interrupted writes': () async {
    final parent = temporaryDirectory();
    final root = Directory('${parent.path}/chatnode')..createSync();
    final interrupted = File('${root.path}/tmp-1')..createSync();
    final foreign = File('${root.path}/.DS_Store')..createSync();
    final keys = [
      'a',
      'A',
      '../a',
      'con',
      'k-/k-%41',
      'чай 🫖',
      for (final length in [199, 200, 201, 600]) 'x' * length,
      'Y' * 400,
    ]..sort();
    for (final key in keys) {
      await FileStore(parent).write(key, 'old');
      await FileStore(parent).write(key, '$key 🫖');
    }
    final store = FileStore(parent);
    expect((await store.keys()).toList()..sort(), keys);
    expect([for (final key in keys) await store.read(key)], [for (final key in keys) '$key 🫖']);
    expect([root.statSync().modeString(), parent.listSync().length, interrupted.existsSync(), foreign.existsSync()], ['rwx------', 1, false, true]);
    for (final key in [...keys, 'missing']) {
      await store.delete(key);
    }
    expect([await store.read('a'), (await store.keys()).length], [null, 0]);
  },
};
