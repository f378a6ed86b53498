import 'dart:convert';
import 'dart:io';

import 'package:chatnode/chatnode.dart';

import 'support.dart';

const password = 'correct horse';

Future<String> register() async {
  final user = newId();
  await (await connect()).request('POST', ['register'], body: {'user': user, 'password': password});
  return user;
}

/// Signs in, and returns a store with that session whose access token is no longer valid.
Future<FullStore> expiredSession(String user) async {
  final store = FullStore();
  final chat = await connectSession(store: store);
  await chat.signIn(user, password);
  await chat.close();
  await store.write('session', jsonEncode({...jsonDecode((await store.read('session'))!) as Map<String, Object?>, 'token': 'expired'}));
  return store;
}

final tests = <String, Future<void> Function()>{
  'a view outlasts a provider that throws or returns the wrong thing, and says why': () async {
    for (final (wrong, cause) in <(String Function(), String)>[
      (() => throw StateError('airplane mode'), 'airplane mode'),
      (() => 'Bearer ${tokenOf('ann')}', 'only the token'),
      (() => tokenOf('bob'), 'a token of bob'),
      (() => 'expired', 'unauthenticated'),
    ]) {
      var provider = wrong;
      final chat = await connect(token: () => provider());
      final view = chat.conversations();
      final failure = '${(await view.shows((state) => state.connectionError != null)).connectionError}';
      expect([cause, failure.contains(cause), failure.contains(tokenOf('ann'))], [cause, true, false]);
      provider = () => tokenOf('ann');
      chat.resume();
      await view.shows((state) => state.isConnected);
    }
  },

  'concurrent requests share one refresh, whose grant is stored before it is used': () async {
    final store = await expiredSession(await register())
      ..isFull = true;
    final relay = await Relay.start();
    final chat = await connectSession(urls: [relay.url], store: store);
    var answered = 0;
    final calls = [
      for (var i = 0; i < 20; i++) chat.request('GET', ['me']).then((_) => answered++),
    ];
    await until(() => store.failures > 1);
    expect(answered, 0);
    store.isFull = false;
    await Future.wait(calls);
    expect([relay.count('POST /v1/refresh'), (await store.read('session'))!.contains('expired')], [1, false]);
  },

  'an expired session survives a start without a network, and signs out without one': () async {
    final user = await register();
    final store = await expiredSession(user);
    final relay = await Relay.start()
      ..answerWith('401 Unauthorized', 'Please sign in to this network');
    final chat = await connectSession(urls: [relay.url], store: store);
    final view = chat.conversations();
    await chat.send('tea', const NewMessage(text: 'unsent'));
    await view.shows((state) => state.connectionError != null);
    expect(chat.user.value, user);
    expect([await chat.signOut(), chat.user.value, view.value.error?.code, (await store.keys()).toList()], [false, null, 'unauthenticated', <String>[]]);
    await thrown<SignedOutException>(chat.conversations);
  },

  'signing out after a revocation deletes the outbox': () async {
    final user = await register();
    final store = await expiredSession(user);
    final session = jsonDecode((await store.read('session'))!) as Map<String, Object?>;
    await (await connect()).request('POST', ['logout'], body: {'refresh_token': session['refresh_token']});
    await store.write('$user/outbox/000000000001/tea', 'a draft');
    final chat = await connectSession(store: store);
    await thrown<SignedOutException>(() => chat.request('GET', ['me']));
    expect(await chat.signOut(), true);
    expect((await store.keys()).toList(), <String>[]);
  },

  'a revoked session ends the views and deletes them, and its outbox waits for the same user': () async {
    final (user, other) = (await register(), await register());
    final store = await expiredSession(user);
    final relay = await Relay.start();
    final chat = await connectSession(urls: [relay.url], store: store);
    final conv = await chat.newGroup();
    final view = chat.timeline(conv);
    await view.shows((state) => state.isConnected);
    await chat.pause();

    relay.answerWith('502 Bad Gateway', '');
    await chat.send(conv, const NewMessage(text: 'waited'));
    final sameSession = await connectSession(store: MemoryStore()..write('session', (await store.read('session'))!).ignore());
    await sameSession.request('POST', ['logout']);
    await until(() => sameSession.request('GET', ['me']).then((_) => false, onError: (Object error) => error is SignedOutException));
    relay.answer = null;
    chat.resume();
    await view.shows((state) => state.error is SignedOutException);
    await until(() async => (await store.keys()).length == 1);

    expect(chat.user.value, null);
    await chat.signIn(other, password);
    expect(chat.unsent.value.length, 0);
    await chat.signIn(user, password);
    await chat.timeline(conv).shows((state) => state.texts.contains('waited'));
  },

  'two-factor sign-in': () async {
    final user = await register();
    final first = await connectSession();
    await first.signIn(user, password);
    final challenge = await first.request('POST', ['two-factor', 'challenge'], body: {'setup': 'totp'});
    final secret = (challenge['totp']! as Map<String, Object?>)['secret']! as String;
    final code = (await Process.run('oathtool', ['--totp', '--base32', secret])).stdout as String;
    final factor = await first.request('POST', ['two-factor', 'factors'], body: {'challenge': challenge['challenge'], 'code': code.trim()});

    final chat = await connectSession();
    expect((await thrown<RejectedException>(() => chat.signIn(user, 'wrong password'))).reason, 'wrong_credentials');
    expect((await thrown<RejectedException>(() => chat.signIn(user, password))).reason, 'second_factor_required');
    await chat.signIn(user.toUpperCase(), password, code: (factor['recovery_codes']! as List<Object?>).first! as String);
    expect([chat.user.value, await chat.signOut()], [user, true]);
  },
};
