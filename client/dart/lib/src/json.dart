/// Converts decoded JSON to the types of the models. A value of the wrong shape causes a [FormatException], never a [TypeError].
library;

import 'dart:convert';

typedef Json = Map<String, Object?>;
typedef Reader<T> = T Function(Object? value);

/// Unlike [jsonDecode], this keeps the text out of its exception, because it may contain a token.
Json decodeObject(String text) {
  try {
    return checked(jsonDecode(text));
  } on FormatException {
    throw const FormatException('the text is not a JSON object');
  }
}

T checked<T>(Object? value) => value is T ? value : throw FormatException('expected a value of the type $T');

/// Omits the items for which [read] returns null, which are those of unknown types.
Reader<List<T>> listOf<T extends Object>(Reader<T?> read) {
  return (value) => List.unmodifiable(checked<List<Object?>>(value).map(read).nonNulls);
}

Reader<Map<String, T>> mapOf<T>(Reader<T> read) {
  return (value) => Map.unmodifiable(checked<Json>(value).map((key, item) => MapEntry(key, read(item))));
}

Reader<T> modelOf<T>(T Function(Json) fromJson) {
  return (value) => fromJson(checked(value));
}

/// Returns a copy of the application's own data that is unmodifiable at every level.
Json customData(Object? value) => mapOf(_frozen)(value);

Object? _frozen(Object? value) => switch (value) {
  Json() => customData(value),
  List<Object?>() => List<Object?>.unmodifiable(value.map(_frozen)),
  _ => value,
};

extension JsonFields on Json {
  T field<T>(String name, Reader<T> read) => optional(name, read) ?? (throw FormatException('the field "$name" is missing'));

  T? optional<T>(String name, Reader<T> read) => this[name] == null ? null : read(this[name]);
}
