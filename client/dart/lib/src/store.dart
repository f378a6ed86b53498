import 'scope.dart';

/// Keeps what must survive a restart: the session, unsent messages and recent items. Only one client may use a store at a time.
///
/// The client makes one call at a time. The key `session` holds the tokens of a password session.
abstract interface class ChatStore {
  /// Returns null if the key does not exist.
  Future<String?> read(String key);

  /// Replaces the value atomically, and completes once it is durable.
  Future<void> write(String key, String value);

  /// Succeeds if the key does not exist.
  Future<void> delete(String key);

  Future<Iterable<String>> keys();
}

/// A store that forgets everything when the program ends.
final class MemoryStore implements ChatStore {
  final _values = <String, String>{};

  @override
  Future<String?> read(String key) async => _values[key];

  @override
  Future<void> write(String key, String value) async => _values[key] = value;

  @override
  Future<void> delete(String key) async => _values.remove(key);

  @override
  Future<Iterable<String>> keys() async => _values.keys.toList();
}

/// The keys of a store that have a prefix. All sections of a store share one queue, so their operations take effect in the order of the calls.
final class StoreSection {
  StoreSection(ChatStore store) : this._(store, SerialQueue(), '');

  StoreSection._(this._store, this._queue, this._prefix);

  final ChatStore _store;
  final SerialQueue _queue;
  final String _prefix;

  /// The name must not contain a slash, which no user ID does.
  StoreSection section(String name) => StoreSection._(_store, _queue, '$_prefix$name/');

  Future<String?> read(String key) => _queue.run(() => _store.read(_prefix + key));

  Future<void> write(String key, String value) => _queue.run(() => _store.write(_prefix + key, value));

  Future<void> delete(String key) => _queue.run(() => _store.delete(_prefix + key));

  Future<List<String>> keys() => _queue.run(_keys);

  Future<void> clear() => _queue.run(() async {
    for (final key in await _keys()) {
      await _store.delete(_prefix + key);
    }
  });

  /// Completes after all earlier operations.
  Future<void> settle() => _queue.run(() async {});

  Future<List<String>> _keys() async => [
    for (final key in await _store.keys())
      if (key.startsWith(_prefix)) key.substring(_prefix.length),
  ];
}
