import 'dart:async';
import 'dart:collection';
import 'dart:convert';

import 'attempt.dart';
import 'errors.dart';
import 'json.dart';
import 'models.dart';
import 'scope.dart';
import 'store.dart';
import 'transport.dart';
import 'uuid.dart';

/// A message that the user has sent from this device.
final class OutgoingMessage {
  const OutgoingMessage._(this._key, this._result, {required this.id, required this.conv, required this.message, required this.time, this.error, this.ack});

  final String _key;
  final Completer<Ack> _result;

  /// Becomes the [Message.id].
  final String id;

  final String conv;
  final NewMessage message;

  /// When it entered the outbox.
  final DateTime time;

  /// Why it was rejected. It then stays in the outbox until the application retries or discards it.
  final RejectedException? error;

  /// Not null if the server has the message, and a view only waits for its item.
  final Ack? ack;

  /// Completes when the server has the message, or fails with a [ChatException]. Nothing has to await it.
  Future<Ack> get result => _result.future;

  OutgoingMessage _with({RejectedException? error, Ack? ack}) =>
      OutgoingMessage._(_key, _result, id: id, conv: conv, message: message, time: time, error: error, ack: ack);

  String _encode() =>
      jsonEncode({'id': id, 'time': time.millisecondsSinceEpoch, 'message': message.toJson(), if (error case final error?) 'error': rejectionToJson(error)});
}

/// Stores one user's messages, and sends those of each conversation one at a time.
///
/// Each message has its own key, `NUMBER/CONV`, so no write can damage another message. The numbers give their order.
final class Outbox {
  Outbox(this._transport, this._tokens, this._store, this._scope) {
    _scope.onCancel(() {
      for (final entry in _waiting) {
        entry._result.completeError(_scope.reason!);
      }
    });
  }

  /// The server recognizes a repeated message for seven days.
  static const _ageMax = Duration(days: 6);
  static const _messagesMax = 10000;
  static const _full = RejectedException('too_large', 'the outbox has its maximum of $_messagesMax messages; wait, or discard rejected ones', status: 413);
  static const _deliveredMax = 1000;
  static const _expired = RejectedException('expired', 'the message has waited for more than six days; retry or discard it', status: 410);
  static const _corrupt = RejectedException('corrupt', 'the stored message is unreadable; discard it', status: 400);
  static final _keyPattern = RegExp(r'^(\d{12})/(.+)$', dotAll: true);

  final Transport _transport;
  final TokenSource _tokens;
  final StoreSection _store;
  final Scope _scope;
  final _entries = <String, OutgoingMessage>{}; // by key, in order
  final _queues = <String, Queue<OutgoingMessage>>{}; // the waiting messages of each conversation for which _drain is running
  final _delivered = <OutgoingMessage>[];
  final _additions = SerialQueue(); // keeps the order of messages whose callers do not wait for each other
  final _resolutions = SerialQueue(); // makes a double tap on "retry" harmless
  int _lastNumber = 0;

  /// Each is called after every change, with its conversation.
  final listeners = <void Function(String conv)>{};

  /// The number of messages that the server has acknowledged to this object.
  int deliveredCount = 0;

  Iterable<OutgoingMessage> get entries => _entries.values;

  Iterable<OutgoingMessage> get _waiting => entries.where((entry) => entry.error == null);

  /// Returns the latest of the messages that were acknowledged since [deliveredCount] had the value [count].
  Iterable<OutgoingMessage> deliveredSince(int count) => _delivered.skip((_delivered.length - deliveredCount + count).clamp(0, _delivered.length));

  /// Reads the stored messages, and starts to send them.
  Future<void> load() async {
    final keys = await _store.keys()
      ..sort();
    for (final match in keys.map(_keyPattern.firstMatch).nonNulls) {
      _lastNumber = int.parse(match[1]!);
      final entry = _decode(match.input, match[2]!, await _store.read(match.input) ?? '');
      _entries[entry._key] = entry;
      if (entry.error case final error?) entry._result.completeError(error);
    }
    _waiting.toList().forEach(_schedule);
  }

  Future<OutgoingMessage> add(String conv, NewMessage message) async => _entries.length < _messagesMax ? _append(conv, message) : throw _full;

  Future<OutgoingMessage> _append(String conv, NewMessage message) async {
    _scope.check();
    pathSegment(conv);
    final key = '${'${++_lastNumber}'.padLeft(12, '0')}/$conv';
    final text = OutgoingMessage._(key, Completer(), id: randomUuid(), conv: conv, message: message, time: DateTime.now())._encode();
    final written = _store.write(key, text)..ignore();
    return _additions.run(() async {
      await written;
      return _enqueue(_decode(key, conv, text)); // a copy, because the caller may change the message's lists
    });
  }

  OutgoingMessage _enqueue(OutgoingMessage entry) {
    if (_scope.reason case final reason?) {
      // The message is stored, so a failure of `add` would make the user send it twice.
      entry._result.completeError(reason);
      return entry;
    }
    _entries[entry._key] = entry;
    _notify(entry.conv);
    _schedule(entry);
    return entry;
  }

  /// Moves a rejected message to the end, with a new ID. Returns null if it is not, or no longer, a rejected message of this outbox.
  Future<OutgoingMessage?> retry(OutgoingMessage rejected) => _resolve(rejected, () async {
    final entry = await _append(rejected.conv, rejected.message);
    _store.delete(rejected._key).ignore(); // otherwise it returns as a rejected message after a restart
    return entry;
  });

  Future<void> discard(OutgoingMessage rejected) => _resolve(rejected, () => _store.delete(rejected._key));

  Future<T?> _resolve<T>(OutgoingMessage rejected, Future<T> Function() change) => _resolutions.run(() async {
    final current = _scope.isActive ? _entries[rejected._key] : null;
    if (current?.id != rejected.id || current?.error == null) return null;
    final result = await change();
    _entries.remove(rejected._key);
    _notify(rejected.conv);
    return result;
  });

  void _schedule(OutgoingMessage entry) {
    final queue = _queues.putIfAbsent(entry.conv, Queue.new)..add(entry);
    if (queue.length == 1) unawaited(_drain(entry.conv, queue));
  }

  Future<void> _drain(String conv, Queue<OutgoingMessage> queue) async {
    while (_scope.isActive && queue.isNotEmpty) {
      final entry = queue.first;
      await _deliver(entry);
      if (entry._result.isCompleted) queue.removeFirst();
    }
    _queues.remove(conv);
  }

  /// A failed write is ignored here. After a restart, the message is then sent again with the same ID, which the server recognizes.
  Future<void> _deliver(OutgoingMessage entry) async {
    try {
      final ack = await _transport.retry(_scope, tokens: _tokens, patience: null, idempotencyKey: entry.id, (attempt) => _post(attempt, entry));
      _scope.check();
      _entries.remove(entry._key);
      _store.delete(entry._key).ignore();
      _delivered.add(entry._with(ack: ack));
      if (_delivered.length > _deliveredMax) _delivered.removeAt(0);
      deliveredCount++;
      entry._result.complete(ack);
    } on ChatException catch (error) {
      if (!_scope.isActive || error is! RejectedException) return;
      final rejected = _entries[entry._key] = entry._with(error: error);
      _store.write(entry._key, rejected._encode()).ignore();
      entry._result.completeError(error);
    }
    _notify(entry.conv);
  }

  Future<Ack> _post(Attempt attempt, OutgoingMessage entry) async {
    if (DateTime.now().difference(entry.time) > _ageMax) throw _expired;
    final body = {'keep_unread': true, ...entry.message.toJson()}; // for a node of release 0.9.0
    return Ack.fromJson(await attempt.json('POST', ['conversations', entry.conv, 'messages'], body: body));
  }

  void _notify(String conv) {
    if (!_scope.isActive) return;
    for (final listener in listeners) {
      listener(conv);
    }
  }

  /// An unreadable value stays in the store, and becomes a rejected message without content.
  static OutgoingMessage _decode(String key, String conv, String text) {
    final result = Completer<Ack>()..future.ignore();
    try {
      final json = decodeObject(text);
      return OutgoingMessage._(
        key,
        result,
        id: json.field('id', checked<String>),
        conv: conv,
        message: json.field('message', modelOf(NewMessage.fromJson)),
        time: DateTime.fromMillisecondsSinceEpoch(json.field('time', checked<int>)),
        error: json.optional('error', modelOf(rejectionFromJson)),
      );
    } on Object {
      return OutgoingMessage._(key, result, id: randomUuid(), conv: conv, message: const NewMessage(), time: DateTime.now(), error: _corrupt);
    }
  }
}
