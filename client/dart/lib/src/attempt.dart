import 'dart:async';
import 'dart:convert';
import 'dart:io';

import 'errors.dart';
import 'json.dart';
import 'scope.dart';

/// How long a node or a token provider may be silent. A live view has a keepalive every five seconds.
const silenceMax = Duration(seconds: 15);

/// One try of a call, on one node. Its methods throw a [RejectedException] only for the server's own errors, so that the page of a proxy
/// or a captive portal is never taken for a rejection.
final class Attempt {
  Attempt(this._http, this._node, this._scope, {required this._headers, required this._idempotencyKey, required this.reportProgress}) {
    _scope.onCancel(() => _watchdog?.cancel());
  }

  final HttpClient _http;
  final Uri _node;
  final Scope _scope;
  final Map<String, String> _headers;
  final String _idempotencyKey;
  Timer? _watchdog;

  /// Tells the transport that the call has achieved something that a later attempt builds on. Its backoff and time limit then start again.
  final void Function() reportProgress;

  /// Sends a request with an optional JSON body, and returns the JSON object of the response, which is empty for the status 204.
  Future<Json> json(String method, List<Object> path, {Map<String, String> query = const {}, Map<String, String> headers = const {}, Object? body}) async {
    final bytes = body == null ? <int>[] : utf8.encode(jsonEncode(body));
    final allHeaders = {if (body != null) 'Content-Type': 'application/json', ...headers};
    return readJson(await send(method, path, query: query, headers: allHeaders, body: (Stream.value(bytes), bytes.length)));
  }

  /// Sends a request to the segments of a [path] below `/v1`, and returns a successful response. Use [read] or [readJson] for its body.
  Future<HttpClientResponse> send(
    String method,
    List<Object> path, {
    Map<String, String> query = const {},
    Map<String, String> headers = const {},
    (Stream<List<int>>, int length)? body,
  }) async {
    final url = _node.replace(pathSegments: [..._node.pathSegments, 'v1', ...path.map(pathSegment)], queryParameters: query.isEmpty ? null : query);
    _restartWatchdog();
    final request = await _http.openUrl(method, url);
    request.done.ignore(); // it fails together with addStream, after which nothing awaits it
    request.followRedirects = false; // a redirect could take the token to another host
    ({..._headers, if (method != 'GET') 'Idempotency-Key': _idempotencyKey, ...headers}).forEach(request.headers.set);
    if (body case (final bytes, final length)) {
      request.contentLength = length;
      await request.addStream(read(bytes));
    }
    final response = await request.close();
    _restartWatchdog();
    if (response.statusCode ~/ 100 == 2) return response;
    try {
      throw rejectionFromJson(await readJson(response));
    } on FormatException {
      throw FormatException('the status ${response.statusCode} does not come from chatnode');
    }
  }

  /// Passes bytes on, and counts them as a sign of life.
  Stream<List<int>> read(Stream<List<int>> bytes) => bytes.map((chunk) {
    _scope.check();
    _restartWatchdog();
    return chunk;
  });

  Future<Json> readJson(HttpClientResponse response) async {
    final text = await utf8.decodeStream(read(response));
    return response.statusCode == HttpStatus.noContent ? {} : decodeObject(text);
  }

  void _restartWatchdog() {
    _scope.check();
    _watchdog?.cancel();
    _watchdog = Timer(silenceMax, () => _scope.cancel(UnreachableException('$_node was silent for ${silenceMax.inSeconds} seconds')));
  }
}

/// Rejects the segments that [Uri] would resolve, which would address another route. It escapes all others.
String pathSegment(Object value) {
  if (const ['', '.', '..'].contains(value)) throw ArgumentError.value(value, 'path', 'An ID in a path must not be empty, "." or ".."');
  return '$value';
}
