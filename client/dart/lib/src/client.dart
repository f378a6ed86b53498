import 'dart:async';
import 'dart:io';

import 'account.dart';
import 'attempt.dart';
import 'credentials.dart';
import 'errors.dart';
import 'json.dart';
import 'live_view.dart';
import 'models.dart';
import 'observable.dart';
import 'outbox.dart';
import 'scope.dart';
import 'store.dart';
import 'transfers.dart';
import 'transport.dart';
import 'view_cache.dart';

/// A connection to a chatnode cluster, for one user at a time. Create it with [withToken] or [withSession], and [close] it at the end.
///
/// Calls try all nodes for about 30 seconds, and then throw a [ChatException]. Views and the outbox never give up.
final class ChatClient {
  ChatClient._(Iterable<String> urls, ChatStore? store, HttpClient Function() httpClient, {required this._hasSessions})
    : _transport = Transport(urls, httpClient),
      _store = StoreSection(store ?? MemoryStore());

  static const _typingInterval = Duration(seconds: 3);

  final Transport _transport;
  final StoreSection _store;
  final bool _hasSessions;
  final _scope = Scope();
  final _accountChanges = SerialQueue();
  final _user = MutableObservable<String?>(null);
  final _unsent = MutableObservable<List<OutgoingMessage>>(const []);
  final _views = <ViewFollower<LiveItem>>{};
  final _sinceTyping = <String, Stopwatch>{}; // by conversation
  Account? _signedIn;
  Account? _latest; // outlives a session that the server has ended, so that signing out still deletes its outbox
  bool _isPaused = false;

  /// Opens a client for a [user] of your own backend. It needs no network.
  ///
  /// [token] is called for the first request, and whenever a token has expired. It may throw while the device is offline.
  /// [httpClient] must return a new object each time; use it to trust a private certificate authority or to set a proxy.
  static Future<ChatClient> withToken(
    Iterable<String> urls, {
    required String user,
    required FutureOr<String> Function() token,
    ChatStore? store,
    HttpClient Function() httpClient = HttpClient.new,
  }) async {
    if (!RegExp(r'^[^/\s]+$').hasMatch(user)) throw ArgumentError.value(user, 'user', 'Pass the user ID that is in the tokens');
    final client = ChatClient._(urls, store, httpClient, hasSessions: false);
    await client._adopt(await ProvidedCredentials.open(client._transport, client._scope, client._store, user, token));
    return client;
  }

  /// Opens a client that continues the password session in [store], or else waits for [signIn]. It needs no network.
  static Future<ChatClient> withSession(Iterable<String> urls, {ChatStore? store, HttpClient Function() httpClient = HttpClient.new}) async {
    final client = ChatClient._(urls, store, httpClient, hasSessions: true);
    if (await SessionCredentials.load(client._transport, client._scope, client._store) case final session?) await client._adopt(session);
    return client;
  }

  /// The ID of the signed-in user. It becomes null when they sign out, or when their session is revoked.
  Observable<String?> get user => _user;

  /// The waiting and rejected messages of all conversations.
  Observable<List<OutgoingMessage>> get unsent => _unsent;

  Account get _account {
    _scope.check();
    return _signedIn ?? (throw const SignedOutException());
  }

  /// Starts a password session. If it fails with the reason `second_factor_required`, repeat it with the user's [code].
  ///
  /// It revokes any previous session, whose unsent messages wait for that user's next sign-in.
  Future<void> signIn(String user, String password, {String? code}) => _accountChanges.run(() async {
    if (!_hasSessions) throw StateError('This client gets its tokens from a provider. Create it with ChatClient.withSession to use a password');
    final login = {
      'user': user,
      'password': password,
      if (code != null) 'second_factor': {'code': code},
    };
    final session = await SessionCredentials.signIn(_transport, _scope, _store, login);
    _signedIn?.credentials.revoke().ignore();
    await session.save();
    await _adopt(session);
  });

  /// Ends the views, deletes the user's data from the store, including unsent messages, and revokes the session and the push subscription.
  ///
  /// Returns false if the server could not be told. The user is signed out on this device nevertheless.
  Future<bool> signOut() async {
    // The record keeps the queue from waiting for the network.
    final (revoked,) = await _accountChanges.run(() async {
      _scope.check();
      final account = _latest;
      _latest = null;
      return (account?.signOut(),);
    });
    return await revoked ?? true;
  }

  Future<void> _adopt(Credentials credentials) async {
    final account = await Account.open(_transport, credentials, _store);
    void publishUnsent() => _unsent.setLazily(() => List.unmodifiable(account.outbox.entries));
    _signedIn = _latest = account;
    _user.value = credentials.user;
    account.outbox.listeners.add((_) => publishUnsent());
    publishUnsent();
    account.scope.onCancel(() {
      _signedIn = null;
      if (account.scope.reason is ClosedException) return;
      _user.value = null;
      _unsent.value = const [];
    });
  }

  /// Opens the user's conversation list.
  LiveView<Conversation> conversations() => _open((conv: null, thread: null));

  /// Opens the main timeline of a conversation.
  LiveView<TimelineItem> timeline(String conv) => _open((conv: pathSegment(conv), thread: null));

  /// Opens the thread that contains the message [seq].
  LiveView<Message> thread(String conv, int seq) => _open((conv: pathSegment(conv), thread: seq));

  LiveView<T> _open<T extends LiveItem>(ViewTarget target) {
    final view = ViewFollower<T>(_account, target, isPaused: _isPaused);
    _views.add(view);
    view.scope.onCancel(() => _views.remove(view));
    return view;
  }

  /// Disconnects all views while the app is in the background, and completes when they are stored. The outbox keeps sending.
  Future<void> pause() async {
    _reconnectViews(isPaused: true);
    await _signedIn?.cache.flush();
  }

  /// Reconnects all views, and retries everything that waits, at once. Call it also when the device's network has changed.
  void resume() {
    _transport.wake();
    _reconnectViews(isPaused: false);
  }

  void _reconnectViews({required bool isPaused}) {
    _isPaused = isPaused;
    for (final view in _views) {
      view.reconnect(isPaused: isPaused);
    }
  }

  /// Adds a message to the outbox, and completes once it is stored. [OutgoingMessage.result] waits for the server.
  Future<OutgoingMessage> send(String conv, NewMessage message) async {
    _sinceTyping.remove(conv); // the message ends the indicator
    return _account.outbox.add(conv, message);
  }

  /// Clicks a button of a message, through the outbox.
  Future<OutgoingMessage> click(Message message, Button button) => send(message.conv, NewMessage(target: message.seq, text: button.label, click: button.value));

  /// Sends a rejected message again, as a new one. Returns null if it is not among the rejected messages.
  Future<OutgoingMessage?> retry(OutgoingMessage message) async => _account.outbox.retry(message);

  /// Removes a rejected message from the outbox. It has no effect on any other message.
  Future<void> discard(OutgoingMessage message) async => _account.outbox.discard(message);

  /// Changes one of the user's messages.
  Future<Ack> edit(String conv, int seq, MessageEdit edit) => _change('PATCH', ['conversations', conv, 'messages', seq], edit.toJson());

  /// Deletes a message for everyone.
  Future<Ack> delete(String conv, int seq) => _change('DELETE', ['conversations', conv, 'messages', seq]);

  /// Adds or removes one of the user's reactions.
  Future<Ack> react(String conv, int seq, String emoji, {bool remove = false}) {
    return _change('PUT', ['conversations', conv, 'messages', seq, 'reaction'], {'text': emoji, 'action': remove ? 'remove' : 'add'});
  }

  /// Votes for the [option] of a poll, counted from 0, or withdraws that vote.
  Future<Ack> vote(Message message, int option, {bool remove = false}) async {
    final poll = message.poll ?? (throw ArgumentError('The message has no poll', 'message'));
    RangeError.checkValidIndex(option, poll.options, 'option');
    return react(message.conv, message.seq, poll.options[option].reaction, remove: remove);
  }

  /// Ends the voting in a poll.
  Future<Ack> closePoll(String conv, int seq) => _change('POST', ['conversations', conv, 'messages', seq, 'close']);

  /// Creates a group conversation or a channel.
  Future<Ack> createConversation(NewConversation conversation) => _change('POST', ['conversations'], conversation.toJson());

  /// Creates or finds the direct conversation with a user, and returns its ID.
  Future<String> direct(String user) async => (await createConversation(NewConversation(kind: 'direct', to: user))).conv;

  Future<Ack> _change(String method, List<Object> path, [Json? body]) async {
    return _account.call((attempt) async => Ack.fromJson(await attempt.json(method, path, body: body)));
  }

  /// Marks a conversation as read up to the message [seq]. Call it for messages that have been on the screen.
  Future<void> markRead(String conv, int seq) {
    final mark = {'conv': conv, 'read': seq};
    return request(
      'POST',
      ['marks'],
      body: {
        'marks': [mark],
      },
    );
  }

  /// Marks the thread that contains the message [thread] as read up to the reply [seq].
  Future<void> markThreadRead(String conv, int thread, int seq) {
    return request('POST', ['conversations', conv, 'answers', 'read'], body: {'target': thread, 'read': seq});
  }

  /// Shows others that the user is typing. Call it for every keystroke: it sends a request every three seconds, and ignores failures.
  void typing(String conv) {
    _sinceTyping.removeWhere((_, since) => since.elapsed >= _typingInterval);
    if (_sinceTyping.containsKey(conv)) return;
    _sinceTyping[conv] = Stopwatch()..start();
    _signedIn?.call(patience: _typingInterval, (attempt) => attempt.json('POST', ['conversations', conv, 'typing'])).ignore();
  }

  /// Returns whether up to 100 users are online. Pass a [conv] that you share with them, unless they are contacts or direct partners.
  Future<List<Presence>> presence(Iterable<String> users, {String? conv}) async {
    if (users.isEmpty) return const [];
    final query = {'users': users.join(','), 'conv': ?conv};
    return _account.call((attempt) async => PresenceList.fromJson(await attempt.json('GET', ['presence'], query: query)).users);
  }

  /// Uploads a file, and returns an item for [NewMessage.attachments]. Its [name] is by default that of the file.
  Future<Attachment> upload(String conv, File file, {String? name}) async => uploadFile(_account, conv, file, name ?? file.uri.pathSegments.last);

  /// Saves an attachment. After a failure, [destination] is unchanged.
  Future<void> download(String conv, Attachment attachment, File destination) async {
    final id = attachment.file ?? (throw ArgumentError('The file is stored elsewhere; use its url or reference', 'attachment'));
    return downloadFile(_account, conv, id, destination);
  }

  /// Sends this device's push notifications to [subscription]. Call it after each sign-in, and when the device's token changes.
  Future<void> registerPush(PushSubscription subscription) => _changePush('PUT', subscription.toJson());

  /// Stops this device's push notifications.
  Future<void> unregisterPush() => _changePush('DELETE');

  Future<void> _changePush(String method, [Json? body]) async {
    final account = _account;
    await account.call((attempt) => attempt.json(method, ['devices', account.credentials.device, 'push'], body: body));
  }

  /// Calls any route that returns JSON. [path] has the unescaped segments after `/v1`, such as `['conversations', conv, 'pins']`.
  Future<Map<String, Object?>> request(String method, List<Object> path, {Map<String, String> query = const {}, Object? body}) async {
    if (path.any((segment) => '$segment'.contains('/'))) throw ArgumentError.value(path, 'path', "Pass the segments after /v1, such as ['users', 'ann']");
    return _account.call((attempt) => attempt.json(method.toUpperCase(), path, query: query, body: body));
  }

  /// Stores the views, and ends all connections and timers. Unsent messages stay in the store for the next client.
  Future<void> close() async {
    await pause();
    await _signedIn?.credentials.settle();
    _scope.cancel();
    _transport.closeIdle();
    _user.close();
    _unsent.close();
    await _store.settle();
  }
}
