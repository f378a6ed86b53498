import 'dart:async';
import 'dart:convert';
import 'dart:io';
import 'dart:math';

import 'attempt.dart';
import 'errors.dart';
import 'scope.dart';
import 'uuid.dart';

/// How long an ordinary call is retried.
const callPatience = Duration(seconds: 30);

/// The addresses that mean http without a scheme. Every SDK has this rule, and client/testdata/addresses.json tests them all.
final _loopback = RegExp(r'^(localhost|127(\.\d{1,3}){3}|\[::1\])(:\d+)?([/?#]|$)', caseSensitive: false);

/// Supplies the tokens of one user.
abstract interface class TokenSource {
  String get device;

  /// Returns the current token, after getting a new one if necessary.
  Future<String> token();

  /// Reports that the server has rejected a token.
  void invalidate(String token);
}

/// Chooses the node for each request, and is the only place that retries.
final class Transport {
  Transport(Iterable<String> urls, this._newHttpClient) : _nodes = urls.map(parseUrl).toList() {
    if (_nodes.isEmpty) throw ArgumentError('Pass the URL of at least one node, such as https://chat.example.com', 'urls');
  }

  static const _firstBackoffMs = 250;
  static const _lastBackoffMs = 5000;
  static const _idleClientsMax = 4;

  final List<Uri> _nodes;
  final HttpClient Function() _newHttpClient;
  final _random = Random();
  final _sleepers = <void Function()>{};
  int _current = 0; // the index of the node that all calls try next

  // An attempt has an HttpClient to itself, because closing that is the only way to abort a request from connecting to reading. It also means
  // that open views never make other requests wait. After a success, the client and its connection wait here for the next attempt.
  // Only a TLS handshake cannot be aborted in dart:io. The attempt is abandoned then too, and the socket closes when the node responds or resets it.
  final _idle = <HttpClient>[];

  /// Runs [call] until it succeeds or is rejected for good, or until [scope] is cancelled.
  ///
  /// It gives up after [patience], unless that is null. All attempts send the same idempotency key.
  Future<T> retry<T>(
    Scope scope,
    Future<T> Function(Attempt) call, {
    TokenSource? tokens,
    Duration? patience = callPatience,
    String? idempotencyKey,
    void Function(ChatException)? onFailure,
  }) async {
    final key = idempotencyKey ?? randomUuid();
    final clock = Stopwatch()..start();
    var backoffMs = _firstBackoffMs;
    void reportProgress() {
      clock.reset();
      backoffMs = _firstBackoffMs;
    }

    while (true) {
      scope.check();
      String? token;
      final ChatException failure;
      try {
        if (tokens != null) token = await scope.wait(tokens.token(), limit: (silenceMax, 'no token arrived within ${silenceMax.inSeconds} seconds'));
        final headers = {if (tokens != null) 'Authorization': 'Bearer $token', 'Chatnode-Device': ?tokens?.device};
        return await _attempt(scope, (http, node, scope) {
          return call(Attempt(http, node, scope, headers: headers, idempotencyKey: key, reportProgress: reportProgress));
        });
      } on ChatException catch (error) {
        scope.check();
        if (token != null && error is RejectedException && error.status == HttpStatus.unauthorized) {
          tokens!.invalidate(token);
        } else if (!_isTemporary(error) && !(_isMisaddressed(error) && patience == null)) {
          rethrow;
        }
        failure = error;
      }
      onFailure?.call(failure);
      final jittered = Duration(milliseconds: backoffMs - _random.nextInt(backoffMs ~/ 2));
      final delay = failure is RejectedException ? failure.retryAfter + jittered : jittered;
      if (patience != null && clock.elapsed + delay > patience) throw failure;
      await _sleep(scope, delay);
      backoffMs = min(2 * backoffMs, _lastBackoffMs);
    }
  }

  /// Ends the backoff of all calls, and closes the idle connections, which a suspended app may have lost without notice.
  void wake() {
    closeIdle();
    for (final sleeper in _sleepers.toList()) {
      sleeper();
    }
  }

  void closeIdle() {
    while (_idle.isNotEmpty) {
      _idle.removeLast().close(force: true);
    }
  }

  /// Runs [exchange] on the current node, and moves to the next node if that one has failed.
  Future<T> _attempt<T>(Scope parent, Future<T> Function(HttpClient, Uri, Scope) exchange) async {
    final index = _current;
    final http = _idle.isEmpty ? _newHttpClient() : _idle.removeLast();
    final scope = Scope(parent);
    final keepClient = scope.onCancel(() => http.close(force: true));
    try {
      final result = await scope.wait(exchange(http, _nodes[index], scope));
      if (scope.isActive && _idle.length < _idleClientsMax) {
        keepClient();
        _idle.add(http);
      }
      return result;
    } on Object catch (error) {
      if (error case ArgumentError() || JsonUnsupportedObjectError() || FileSystemException()) rethrow; // the caller's arguments or local file
      final lacksTls = error is HandshakeException && '$error'.contains('WRONG_VERSION_NUMBER');
      final advice = lacksTls ? '; if this server does not use TLS, write its URL with http://' : '';
      final failure = error is ChatException ? error : UnreachableException('the request to ${_nodes[index]} failed: $error$advice');
      // Concurrent failures on one node must not skip the next one.
      if ((_isTemporary(failure) || _isMisaddressed(failure)) && _current == index) _current = (index + 1) % _nodes.length;
      throw failure;
    } finally {
      scope.cancel();
    }
  }

  Future<void> _sleep(Scope scope, Duration delay) async {
    final over = Completer<void>();
    void end() => over.isCompleted ? null : over.complete();
    final timer = Timer(delay, end);
    _sleepers.add(end);
    try {
      await scope.wait(over.future);
    } finally {
      timer.cancel();
      _sleepers.remove(end);
    }
  }

  static bool _isTemporary(ChatException error) => error is UnreachableException || error is RejectedException && error.isTemporary;

  /// A wrong base URL says nothing about a message, a view or a session, so those wait for another node or a corrected URL.
  static bool _isMisaddressed(ChatException error) => error is RejectedException && error.reason == 'unknown_route';

  /// The error omits the URL, because it may contain a password.
  static Uri parseUrl(String address) {
    final text = address.trim();
    final scheme = _loopback.hasMatch(text) ? 'http://' : 'https://';
    final url = Uri.tryParse(text.contains('://') ? text : '$scheme$text') ?? Uri();
    final isHttp = const ['http', 'https'].contains(url.scheme) && url.host.isNotEmpty && url.port <= 65535;
    final hasExtras = url.userInfo.isNotEmpty || url.hasQuery || url.hasFragment;
    if (!isHttp || hasExtras) throw ArgumentError('Each URL must look like https://chat.example.com, without a password, query or fragment', 'urls');
    return url.replace(pathSegments: url.pathSegments.where((segment) => segment.isNotEmpty));
  }
}
