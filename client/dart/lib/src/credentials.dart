import 'dart:async';
import 'dart:convert';

import 'attempt.dart';
import 'errors.dart';
import 'json.dart';
import 'models.dart';
import 'scope.dart';
import 'store.dart';
import 'transport.dart';
import 'uuid.dart';

/// Signing out and closing must be quick even without a network.
const _farewellPatience = Duration(seconds: 3);

/// The tokens of one user. Concurrent requests share one renewal, which runs in [scope] so that none of them can interrupt it.
sealed class Credentials implements TokenSource {
  Credentials(this._transport, this._client, this.user, this.device) : scope = Scope(_client);

  final Transport _transport;
  final Scope _client;
  final String user;

  /// Is cancelled with a [SignedOutException] when the session ends.
  final Scope scope;

  @override
  String device;

  String? _token;
  Future<String>? _renewal;

  @override
  Future<String> token() async => _token ?? await (_renewal ??= _renewOnce().whenComplete(() => _renewal = null));

  @override
  void invalidate(String token) {
    if (_token == token) _token = null;
  }

  Future<String> _renewOnce() async {
    try {
      return _token = await _renew();
    } on Object catch (error) {
      // Whatever the application's provider or store has thrown, it is no reason to reject a message or to end a view.
      scope.check();
      throw error is UnreachableException ? error : UnreachableException('cannot get a token: $error');
    }
  }

  Future<String> _renew();

  /// Ends these credentials, and stops the device's push notifications. Returns whether the server has confirmed that.
  Future<bool> revoke() async {
    try {
      await _revoke();
      return true;
    } on ChatException {
      return false;
    } finally {
      scope.cancel(const SignedOutException());
    }
  }

  Future<void> _revoke();

  /// Waits for work that closing the client should not interrupt.
  Future<void> settle() async {}
}

/// Tokens from the application.
final class ProvidedCredentials extends Credentials {
  ProvidedCredentials._(super.transport, super.client, super.user, super.device, this._provider);

  static final _tokenPattern = RegExp(r'^[!-~]+$');

  final FutureOr<String> Function() _provider;
  String? _unchecked; // kept while no node answers, so that an outage does not load the provider

  static Future<ProvidedCredentials> open(Transport transport, Scope client, StoreSection store, String user, FutureOr<String> Function() provider) async {
    final own = store.section(user);
    var device = await own.read('device') ?? '';
    if (!RegExp(r'^[0-9a-f-]{36}$').hasMatch(device)) await own.write('device', device = randomUuid());
    return ProvidedCredentials._(transport, client, user, device, provider);
  }

  @override
  Future<String> _renew() async {
    final token = _unchecked ?? (await scope.wait(Future.sync(_provider), limit: (silenceMax, 'the token provider did not return'))).trim();
    _unchecked = null;
    if (!_tokenPattern.hasMatch(token)) throw const UnreachableException('the token provider must return only the token, without "Bearer" or other text');
    final headers = {'Authorization': 'Bearer $token', 'Chatnode-Device': device};
    final Me me;
    try {
      me = await _transport.retry(scope, patience: .zero, (attempt) async => Me.fromJson(await attempt.json('GET', ['me'], headers: headers)));
    } on UnreachableException {
      _unchecked = token;
      rethrow;
    }
    if (me.user != user) throw UnreachableException('the token provider returned a token of ${me.user}, but this client belongs to $user');
    if (me.device.isNotEmpty) device = me.device; // the token may be bound to a device
    return token;
  }

  @override
  Future<void> _revoke() =>
      _transport.retry(scope, tokens: this, patience: _farewellPatience, (attempt) => attempt.json('DELETE', ['devices', device, 'push']));
}

/// The tokens of a password session.
final class SessionCredentials extends Credentials {
  SessionCredentials._(Transport transport, Scope client, this._store, this._grant) : super(transport, client, _grant.user, _grant.device) {
    _token = _grant.token;
  }

  static const _key = 'session';

  final StoreSection _store;
  Grant _grant;
  bool _isStored = true;

  /// Returns null if the store has no readable session.
  static Future<SessionCredentials?> load(Transport transport, Scope client, StoreSection store) async {
    try {
      return SessionCredentials._(transport, client, store, Grant.fromJson(decodeObject(await store.read(_key) ?? '')));
    } on FormatException {
      return null;
    }
  }

  /// Starts a session without storing it.
  static Future<SessionCredentials> signIn(Transport transport, Scope client, StoreSection store, Json login) async {
    final grant = await transport.retry(client, (attempt) async => Grant.fromJson(await attempt.json('POST', ['login'], body: login)));
    return SessionCredentials._(transport, client, store, grant);
  }

  Future<void> save() => _store.write(_key, jsonEncode(_grant.toJson()));

  /// The refresh token is single-use, so a new grant is stored before it is used. If that fails, the next renewal repeats only the write.
  @override
  Future<String> _renew() async {
    if (_isStored) {
      _grant = await _refresh();
      _isStored = false;
    }
    scope.check();
    await save();
    _isStored = true;
    return _grant.token;
  }

  Future<Grant> _refresh() async {
    try {
      return await _transport.retry(scope, patience: null, (attempt) async => Grant.fromJson(await attempt.json('POST', ['refresh'], body: _proof)));
    } on RejectedException {
      _end().ignore(); // if the session stays in the store, the next start is rejected in the same way
      rethrow;
    }
  }

  Json get _proof => {'refresh_token': _grant.refreshToken};

  Future<void> _end() {
    scope.cancel(const SignedOutException());
    return _store.delete(_key);
  }

  @override
  Future<void> _revoke() {
    final logout = _transport.retry(_client, patience: _farewellPatience, (attempt) => attempt.json('POST', ['logout'], body: _proof));
    return Future.wait([_end(), logout]);
  }

  /// If the response to a refresh were lost, the next start would reuse the refresh token, and the server would revoke the session.
  @override
  Future<void> settle() async {
    if (_renewal case final renewal?) await settled(renewal.timeout(_farewellPatience));
  }
}
