import 'dart:convert';
import 'dart:io';
import 'dart:math';

import 'package:chatnode/chatnode.dart';
import 'package:chatnode/src/transport.dart' show Transport;

import 'support.dart';

final tests = <String, Future<void> Function()>{
  'no scheme means HTTPS, except on loopback': () async {
    final file = File(Platform.environment['CHATNODE_ADDRESS_VECTORS'] ?? '../testdata/addresses.json');
    final vectors = jsonDecode(await file.readAsString()) as List<Object?>;
    for (final vector in vectors.cast<Map<String, Object?>>()) {
      expect('${Transport.parseUrl('${vector['address']}')}', vector['base']);
    }
  },
  'bad arguments say what to do': () async {
    for (final urls in <List<String>>[
      [],
      ['ann:secret@localhost'],
      ['ws://localhost'],
      ['http://ann:secret@localhost'],
      ['http://localhost:74000'],
    ]) {
      final error = '${await thrown<ArgumentError>(() => connect(urls: urls))}';
      expect([error.contains('https://chat.example.com'), error.contains('secret')], [true, false]);
    }
    final chat = await connect(urls: [' $nodeUrl/\n'], token: () => '${tokenOf('ann')}\r\n');
    expect((await chat.request('get', ['me']))['user'], 'ann');
    await thrown<ArgumentError>(() => chat.request('GET', ['/v1/me']));
    await thrown<ArgumentError>(() => chat.delete('..', 1));
    await thrown<ArgumentError>(() => chat.say('', 'hello'));
    await thrown<StateError>(() => chat.signIn('ann', 'password'));
    await thrown<PathNotFoundException>(() => chat.upload('tea', File('${temporaryDirectory().path}/missing')));
    expect((await thrown<RejectedException>(() => chat.delete('tea/messages/1?', 1))).code, 'invalid');
    await chat.close();
    await thrown<ClosedException>(() => chat.markRead('tea', 1));
  },

  'the pages and redirects of a captive portal are retried on the next node, and get no second request': () async {
    final (portal, elsewhere) = (await Relay.start(), await Relay.start());
    final conv = await (await connect()).newGroup();
    for (final (status, body) in [('200 OK', '<html>'), ('200 OK', '{}'), ('302 Found', ''), ('403 Forbidden', '{"code":403}'), ('401 Unauthorized', '')]) {
      portal.answer = null;
      final chat = await connect(urls: [portal.url, nodeUrl]);
      await chat.request('GET', ['me']);
      portal.answerWith(status, body, header: 'Location: ${elsewhere.url}/');
      // HttpClient would follow the redirect of a GET request, and a message must not be lost to any of them.
      status.startsWith('302') ? await chat.presence(['ann']) : await chat.say(conv, status);
    }
    expect(elsewhere.count('HTTP'), 0);
  },

  'closing aborts requests to a silent node': () async {
    final relay = await Relay.start();
    final chat = await connect(urls: [relay.url]);
    final conv = await chat.newGroup();
    relay.answer = '';
    final call = thrown<ClosedException>(() => chat.markRead(conv, 1));
    await chat.send(conv, const NewMessage(text: 'nothing awaits my result'));
    final view = chat.timeline(conv);
    chat.typing(conv);
    await until(() => relay.openConnections == 4);
    await chat.close();
    await call;
    await view.stream.drain<void>();
    await until(() => relay.openConnections == 0);
  },

  'typing is throttled': () async {
    final relay = await Relay.start();
    final chat = await connect(urls: [relay.url]);
    final conv = await chat.newGroup();
    for (var i = 0; i < 100; i++) {
      chat.typing(conv);
    }
    await until(() => relay.count('/typing') > 0);
    await chat.markRead(conv, 1);
    expect(relay.count('/typing'), 1);
  },

  'transfers resume after broken connections': () async {
    final relay = await Relay.start();
    final chat = await connect(urls: [relay.url]);
    final conv = await chat.newGroup();
    final directory = temporaryDirectory();
    final random = Random(1);
    relay.bytesPerConnection = 4 << 20;
    for (final size in [0, 6 << 20]) {
      final bytes = List.generate(size, (_) => random.nextInt(256));
      final attachment = await chat.upload(conv, File('${directory.path}/чай #1.bin')..writeAsBytesSync(bytes));
      final copy = File('${directory.path}/copy');
      await chat.download(conv, attachment, copy);
      expect([attachment.name, attachment.size, String.fromCharCodes(copy.readAsBytesSync()) == String.fromCharCodes(bytes)], ['чай #1.bin', size, true]);
    }
    expect([relay.count('PATCH /') > 1, relay.count('range: bytes=') > 0], [true, true]);
  },

  'a failed transfer reports its cause, and leaves the destination as it was': () async {
    final relay = await Relay.start();
    final chat = await connect(urls: [relay.url]);
    final conv = await chat.newGroup();
    final directory = temporaryDirectory();
    final file = File('${directory.path}/file')..writeAsStringSync('old');
    final huge = File('${temporaryDirectory().path}/huge')..openSync(mode: .write).truncateSync(5 << 30); // takes no space
    expect((await thrown<RejectedException>(() => chat.upload(conv, huge))).reason, 'file_too_large');

    final attachment = await chat.upload(conv, file);
    relay.answerWith('200 OK', 'Please sign in to this network');
    final download = thrown<ClosedException>(() => chat.download(conv, attachment, file));
    await until(() => relay.count('GET /v1/files') > 0);
    relay.answer = 'HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nn';
    await until(() => directory.listSync().any((entry) => entry.statSync().size == 1));
    await chat.close();
    await download;
    expect([file.readAsStringSync(), directory.listSync().length], ['old', 1]);
  },
};
