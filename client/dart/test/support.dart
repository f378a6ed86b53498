/// A small test runner, and the means to disturb a real node. The package has no dependencies, not even on package:test.
library;

import 'dart:async';
import 'dart:convert';
import 'dart:io';

import 'package:chatnode/chatnode.dart';
import 'package:chatnode/src/uuid.dart';

final _cleanups = <Future<void> Function()>[];

/// Runs a test, and fails it if it leaves an uncaught error or a running timer.
Future<void> runTest(String name, FutureOr<void> Function() body) async {
  final timers = <Timer>[];
  final finished = Completer<void>();
  void fail(Object error, StackTrace stack) {
    exitCode = 1;
    stdout.writeln('FAIL $name: $error\n$stack');
  }

  Future<void> run() async {
    try {
      await Future.sync(body).timeout(const Duration(minutes: 2));
    } on Object catch (error, stack) {
      fail(error, stack);
    }
    while (_cleanups.isNotEmpty) {
      await _cleanups.removeLast()();
    }
    await Future<void>(() {}); // lets closed connections end their timers
    if (timers.any((timer) => timer.isActive)) fail('a timer is still running', StackTrace.empty);
    finished.complete();
  }

  final recordTimers = ZoneSpecification(
    createTimer: (_, parent, zone, duration, callback) {
      final timer = parent.createTimer(zone, duration, callback);
      if (duration > Duration.zero) timers.add(timer);
      return timer;
    },
  );
  unawaited(runZonedGuarded(run, fail, zoneSpecification: recordTimers));
  await finished.future;
  stdout.writeln('ran  $name');
}

/// Compares two values by their JSON.
void expect(Object? got, Object? want) {
  if (jsonEncode(got) != jsonEncode(want)) throw StateError('got ${jsonEncode(got)}, want ${jsonEncode(want)}');
}

Future<E> thrown<E extends Object>(FutureOr<Object?> Function() body) async {
  try {
    await body();
  } on E catch (error) {
    return error;
  }
  throw StateError('expected the exception $E');
}

/// Polls a condition that has no stream.
Future<void> until(FutureOr<bool> Function() condition) async {
  while (!await condition()) {
    await Future<void>.delayed(const Duration(milliseconds: 5));
  }
}

Directory temporaryDirectory() {
  final directory = Directory.systemTemp.createTempSync('chatnode-dart-');
  _cleanups.add(() => directory.delete(recursive: true));
  return directory;
}

String get nodeUrl => Platform.environment['CHATNODE_URL']!;

String tokenOf(String user) => Platform.environment['TOKEN_$user']!;

String newId() => 't${randomUuid().substring(0, 8)}';

/// Opens a client that is closed after the test.
Future<ChatClient> connect({String user = 'ann', List<String>? urls, ChatStore? store, FutureOr<String> Function()? token}) async {
  final chat = await ChatClient.withToken(urls ?? [nodeUrl], user: user, token: token ?? () => tokenOf(user), store: store);
  _cleanups.add(chat.close);
  return chat;
}

Future<ChatClient> connectSession({List<String>? urls, ChatStore? store}) async {
  final chat = await ChatClient.withSession(urls ?? [nodeUrl], store: store);
  _cleanups.add(chat.close);
  return chat;
}

extension Fixtures on ChatClient {
  Future<String> newGroup({String? writer}) async {
    final members = [if (writer != null) MemberChange(user: writer, role: 'writer')];
    return (await createConversation(NewConversation(kind: 'group', conv: newId(), members: members))).conv;
  }

  Future<Ack> say(String conv, String text) async => (await send(conv, NewMessage(text: text))).result;
}

extension Waiting<T extends LiveItem> on LiveView<T> {
  Future<ViewState<T>> shows(bool Function(ViewState<T>) condition) => stream.firstWhere(condition);
}

extension Texts on ViewState<LiveItem> {
  List<String> get texts => [for (final message in items.whereType<Message>()) message.text];
}

/// A store whose writes can fail.
final class FullStore implements ChatStore {
  final _values = MemoryStore();
  bool isFull = false;
  int failures = 0;

  @override
  Future<void> write(String key, String value) async {
    if (!isFull) return _values.write(key, value);
    failures++;
    throw const FileSystemException('the disk is full');
  }

  @override
  Future<String?> read(String key) => _values.read(key);

  @override
  Future<void> delete(String key) => _values.delete(key);

  @override
  Future<Iterable<String>> keys() => _values.keys();
}

/// Forwards connections to the node.
final class Relay {
  Relay._(this._server) {
    _server.listen(_serve);
  }

  static Future<Relay> start() async {
    final relay = Relay._(await ServerSocket.bind(InternetAddress.loopbackIPv4, 0));
    _cleanups.add(() async {
      await relay._server.close();
      for (final socket in relay._sockets) {
        socket.destroy();
      }
    });
    return relay;
  }

  final ServerSocket _server;
  final _sockets = <Socket>[];
  final _sent = StringBuffer();

  /// If not null, the relay answers every request with this text itself. An empty text makes it silent.
  String? answer;

  /// Each connection is cut after this many bytes in both directions together.
  int? bytesPerConnection;

  int openConnections = 0;

  String get url => 'http://127.0.0.1:${_server.port}';

  /// How often the clients have sent a text.
  int count(String text) => text.allMatches('$_sent').length;

  void answerWith(String status, String body, {String header = 'Content-Type: text/html'}) {
    answer = 'HTTP/1.1 $status\r\n$header\r\nConnection: close\r\nContent-Length: ${body.length}\r\n\r\n$body';
  }

  Future<void> _serve(Socket client) async {
    openConnections++;
    _sockets.add(client..done.ignore());
    final node = await Socket.connect(InternetAddress.loopbackIPv4, Uri.parse(nodeUrl).port);
    _sockets.add(node..done.ignore());
    var bytes = 0;
    void forward(List<int> chunk, Socket to) {
      final left = (bytesPerConnection ?? 1 << 62) - bytes;
      if (left <= 0) return;
      bytes += chunk.length;
      if (chunk.length < left) return to.add(chunk);
      to.add(chunk.sublist(0, left));
      client.close().ignore(); // unlike destroy, this delivers what has been forwarded
    }

    void ignore(Object _) {}
    node.listen((chunk) => forward(chunk, client), onError: ignore, onDone: client.destroy);
    client.listen(
      (chunk) {
        _sent.write(latin1.decode(chunk));
        answer == null ? forward(chunk, node) : client.write(answer);
      },
      onError: ignore,
      onDone: () {
        openConnections--;
        node.destroy();
        client.destroy();
      },
    );
  }
}
