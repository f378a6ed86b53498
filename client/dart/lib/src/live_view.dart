import 'dart:async';
import 'dart:math';

import 'account.dart';
import 'attempt.dart';
import 'errors.dart';
import 'events.dart';
import 'models.dart';
import 'observable.dart';
import 'outbox.dart';
import 'scope.dart';
import 'view_cache.dart';
import 'view_items.dart';

/// What a view shows at one moment. It never changes.
final class ViewState<T extends LiveItem> {
  ViewState._({
    Iterable<T> items = const [],
    Iterable<LiveItem> others = const [],
    Iterable<OutgoingMessage> unsent = const [],
    this.hasOlder = false,
    this.isLoading = false,
    this.isConnected = false,
    this.connectionError,
    this.error,
  }) : items = List.unmodifiable(items),
       unsent = List.unmodifiable(unsent),
       names = Map.unmodifiable({for (final user in others.whereType<User>()) user.user: user.name}),
       receipts = Map.unmodifiable({for (final receipt in others.whereType<Receipt>()) receipt.user: receipt}),
       typing = List.unmodifiable(others.whereType<Typing>().expand((item) => item.users));

  /// The messages or conversations, the oldest first.
  final List<T> items;

  /// The user's messages that belong after [items], in the order of sending.
  final List<OutgoingMessage> unsent;

  /// The name of each user by ID. Show the ID of a user who is missing.
  final Map<String, String> names;

  /// How far each other member has read, by user ID.
  final Map<String, Receipt> receipts;

  /// The IDs of the users who are typing.
  final List<String> typing;

  /// Whether [LiveView.loadOlder] has more items.
  final bool hasOlder;

  /// True until the first items have arrived from the store or the server.
  final bool isLoading;

  /// Whether the items are current.
  final bool isConnected;

  /// Why the last attempt to connect has failed. The view keeps trying.
  final ChatException? connectionError;

  /// Why the view has ended for good. It then has no items.
  final ChatException? error;
}

/// The conversation list, a timeline or a thread, which stays current until it is closed.
abstract interface class LiveView<T extends LiveItem> implements Observable<ViewState<T>> {
  /// Adds a page of older items, if there are any. Concurrent calls share one page. Closing the view ends the call without an error.
  Future<void> loadOlder();

  /// Closes the connection and the [stream].
  void close();
}

/// Keeps [ViewItems] current, stores them, and combines them with the outbox.
final class ViewFollower<T extends LiveItem> implements LiveView<T> {
  ViewFollower(this._account, this._target, {required this._isPaused}) : scope = Scope(_account.scope) {
    _deliveredBefore = _account.outbox.deliveredCount;
    _account.outbox.listeners.add(_outboxChanged);
    _publish();
    scope.onCancel(_finish);
    unawaited(_start());
  }

  final Account _account;
  final ViewTarget _target;

  /// Ends with the view. Its reason becomes the [ViewState.error], unless the application has closed the view.
  final Scope scope;

  final _items = ViewItems();
  final _state = MutableObservable(ViewState<T>._());
  Scope? _connection; // null until the stored copy has been read
  bool _isPaused;
  bool _isLoading = true;
  bool _isConnected = false;
  ChatException? _connectionError;
  Future<void>? _olderPage;
  Timer? _expiryTimer;

  /// The number of the outbox's delivered messages whose items this view no longer waits for. A connection's first event covers all that
  /// were delivered before it was opened, even those that a restore has lost.
  int _deliveredBefore = 0;

  @override
  ViewState<T> get value => _state.value;

  @override
  Stream<ViewState<T>> get stream => _state.stream;

  List<String> get _path => [
    if (_target.conv case final conv?) ...['conversations', conv],
    'live',
  ];

  Map<String, String> get _query => {'thread': ?_target.thread?.toString()};

  @override
  void close() => scope.cancel();

  /// Disconnects, and connects again at once unless [isPaused] is true.
  void reconnect({required bool isPaused}) {
    _isPaused = isPaused;
    if (_connection == null) return;
    _connection!.cancel();
    _disconnected(null);
    if (!isPaused) unawaited(_follow(_connection = Scope(scope)));
  }

  @override
  Future<void> loadOlder() =>
      _olderPage ??= _loadOlder().catchError((Object _) {}, test: (error) => error is ClosedException).whenComplete(() => _olderPage = null);

  Future<void> _loadOlder() async {
    while (_items.floor > 0) {
      final epoch = _items.epoch;
      final query = {..._query, 'floor': '${_items.floor}'};
      final page = await _account.transport.retry(scope, tokens: _account.credentials, (attempt) async {
        return LiveEvent.fromJson(await attempt.json('GET', [..._path, 'older'], query: query));
      });
      if (epoch != _items.epoch) continue;
      _items.applyOlder(page);
      return _publish(save: true);
    }
  }

  Future<void> _start() async {
    if (await _account.cache.read(_target) case final stored?) {
      _items.apply(stored);
      _isLoading = false;
      _deliveredBefore = 0; // the copy may be older than those messages
    }
    _connection = Scope(scope);
    reconnect(isPaused: _isPaused);
  }

  Future<void> _follow(Scope connection) async {
    try {
      await _account.transport.retry(connection, tokens: _account.credentials, patience: null, onFailure: _disconnected, (attempt) {
        return _receive(attempt, connection);
      });
    } on ChatException catch (error) {
      if (!connection.isActive) return;
      _account.cache.delete(_target);
      scope.cancel(error);
    }
  }

  Future<Never> _receive(Attempt attempt, Scope connection) async {
    final delivered = _account.outbox.deliveredCount;
    final response = await attempt.send('GET', _path, query: {..._query, if (_items.cursor.isNotEmpty) 'cursor': _items.cursor});
    await for (final event in parseEvents(attempt.read(response))) {
      connection.check(); // one chunk can have several events
      attempt.reportProgress();
      final deleted = event.drop.map((key) => _items[key]).whereType<Conversation>();
      final left = event.put.whereType<Conversation>().where((item) => item.row.role == 'none');
      for (final conversation in [...deleted, ...left]) {
        _account.cache.delete((conv: conversation.row.conv, thread: null));
      }
      final cursor = _items.cursor;
      _items.apply(event);
      _deliveredBefore = delivered;
      _isLoading = false;
      _isConnected = true;
      _connectionError = null;
      final isOnlyTyping = event.put.any((item) => item is Typing) && event.put.every((item) => item is Typing || item is User);
      _publish(save: !isOnlyTyping || event.cursor != cursor);
    }
    throw const UnreachableException('the node has ended the stream');
  }

  void _disconnected(ChatException? error) {
    _isConnected = false;
    _connectionError = error;
    _items.clearTyping();
    _publish();
  }

  void _outboxChanged(String conv) {
    if (conv == _target.conv) _publish();
  }

  void _publish({bool save = false}) {
    if (!scope.isActive) return;
    if (save) _account.cache.save(_target, _items.snapshot);
    _expiryTimer?.cancel();
    final listed = _items.listed;
    _state.value = ViewState._(
      items: (_isConnected ? listed : _hideExpired(listed)).whereType<T>(),
      others: _items.all,
      unsent: _unsent(),
      hasOlder: _items.floor > 0,
      isLoading: _isLoading,
      isConnected: _isConnected,
      connectionError: _connectionError,
    );
  }

  /// While the view is connected, the server removes expired messages, because the device's clock may be wrong.
  List<LiveItem> _hideExpired(List<LiveItem> items) {
    final now = DateTime.now().millisecondsSinceEpoch;
    final left = [for (final item in items) ?withoutExpired(item, now)];
    final expiries = left.map(expiryOf).nonNulls;
    if (expiries.isNotEmpty) _expiryTimer = Timer(Duration(milliseconds: expiries.reduce(min) - now), _publish);
    return left;
  }

  /// Returns the outgoing messages of this view whose items have not arrived. The acknowledgement and the item can arrive in either order.
  Iterable<OutgoingMessage> _unsent() {
    final messages = _items.all.whereType<Message>();
    final ids = {for (final message in messages) message.id};
    final seqs = {
      _target.thread,
      for (final message in messages) ...[message.seq, message.thread],
    };
    final newest = messages.map((message) => message.seq).fold(_items.floor - 1, max);

    bool belongs(NewMessage message) {
      if (_target.thread != null) return (message.target ?? 0) > 0 && seqs.contains(message.target);
      return message.click == null ? message.only != 'thread' : message.inline ?? false;
    }

    final delivered = _account.outbox.deliveredSince(_deliveredBefore).where((entry) => entry.ack!.seq > newest);
    return [...delivered, ..._account.outbox.entries].where((entry) => entry.conv == _target.conv && belongs(entry.message) && !ids.contains(entry.id));
  }

  void _finish() {
    _expiryTimer?.cancel();
    _account.outbox.listeners.remove(_outboxChanged);
    if (scope.reason is! ClosedException) _state.value = ViewState._(error: scope.reason);
    _state.close();
  }
}
