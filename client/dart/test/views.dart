import 'package:chatnode/chatnode.dart';

import 'support.dart';

Future<String> offline() async => throw StateError('offline');

final tests = <String, Future<void> Function()>{
  'every state of two views shows each sent message exactly once and in order': () async {
    final chat = await connect();
    final conv = await chat.newGroup();
    final views = [chat.timeline(conv), chat.timeline(conv)];
    final texts = List.generate(30, (i) => '$i');
    final watchers = views.map((view) async {
      var shown = 0;
      await for (final state in view.stream) {
        final all = [...state.texts, ...state.unsent.map((entry) => entry.message.text)];
        expect([all, all.length >= shown], [texts.take(all.length).toList(), true]);
        shown = all.length;
        if (state.texts.length == texts.length) break;
      }
    });
    await Future.wait([...watchers, for (final text in texts) chat.say(conv, text)]);
  },

  'a paused view shows a delivered message until its item arrives, and a thread-only reply only in its thread': () async {
    final chat = await connect();
    final conv = await chat.newGroup();
    final root = await chat.say(conv, 'root');
    final (timeline, thread) = (chat.timeline(conv), chat.thread(conv, root.seq));
    await (timeline.shows((state) => state.isConnected), thread.shows((state) => state.isConnected)).wait;
    await chat.pause();
    final reply = await (await chat.send(conv, NewMessage(text: 'reply', target: root.seq, only: 'thread'))).result;
    await chat.say(conv, 'other');
    expect([timeline.value.unsent.single.message.text, thread.value.unsent.single.ack?.seq], ['other', reply.seq]);
    chat.resume();
    final state = await thread.shows((state) => state.isConnected);
    expect(
      [state.texts, state.unsent.length],
      [
        ['root', 'reply'],
        0,
      ],
    );
    await chat.markThreadRead(conv, root.seq, reply.seq);
  },

  'many open views starve no request, and only the latest are stored': () async {
    final store = MemoryStore();
    final chat = await connect(store: store);
    final convs = await Future.wait([for (var i = 0; i < 60; i++) chat.newGroup()]);
    await Future.wait([
      for (final view in [chat.conversations(), ...convs.map(chat.timeline)]) view.shows((state) => state.isConnected),
    ]);
    await chat.say(convs.first, 'hello');
    await chat.close();
    expect((await store.keys()).where((key) => key.endsWith('/')).length, 50);
    await (await connect(store: store, token: offline)).conversations().shows((state) => state.items.length >= 60);
  },

  'concurrent calls load one older page, and closing the view ends such a call quietly': () async {
    final relay = await Relay.start();
    final chat = await connect(urls: [relay.url]);
    final conv = await chat.newGroup();
    await Future.wait([for (var i = 0; i < 110; i++) chat.say(conv, '$i')]);
    final view = chat.timeline(conv);
    await view.shows((state) => state.isConnected);
    await Future.wait([view.loadOlder(), view.loadOlder()]);
    expect([view.value.items.length, view.value.hasOlder, relay.count('/older')], [100, true, 1]);
    final interrupted = view.loadOlder();
    view.close();
    await interrupted;
  },

  'a corrupt or foreign stored view is ignored': () async {
    final store = MemoryStore();
    final first = await connect(store: store);
    final (conv, other) = (await first.newGroup(), await first.newGroup());
    await first.say(conv, 'stored');
    await first.timeline(conv).shows((state) => state.isConnected);
    await first.close();
    await store.write('ann/views/$other/', (await store.read('ann/views/$conv/'))!);
    await store.write('ann/views/$conv/', '{"view":"ann/$conv/","put":7}');

    final chat = await connect(store: store, token: offline);
    for (final view in [conv, other].map(chat.timeline)) {
      final state = await view.shows((state) => state.connectionError != null);
      expect([state.isLoading, state.items.length], [true, 0]);
    }
  },

  'an offline view hides a message when it expires': () async {
    final store = MemoryStore();
    final first = await connect(store: store);
    final conv = await first.newGroup();
    await first.request('PATCH', ['conversations', conv], body: {'retention_ms': 3600000});
    await first.say(conv, 'secret');
    await first.timeline(conv).shows((state) => state.texts.isNotEmpty);
    await first.close();
    final soon = DateTime.now().millisecondsSinceEpoch + 200;
    await store.write('ann/views/$conv/', (await store.read('ann/views/$conv/'))!.replaceAll(RegExp(r'"expires":\d+'), '"expires":$soon'));

    final chat = await connect(store: store);
    await chat.pause();
    await chat.timeline(conv).shows((state) => !state.isLoading && state.texts.isEmpty);
  },

  'a conversation that leaves the list takes its stored timeline and threads with it': () async {
    final store = MemoryStore();
    final chat = await connect(store: store);
    final conv = await chat.newGroup();
    final root = await chat.say(conv, 'root');
    await chat.conversations().shows((state) => state.items.any((item) => item.row.conv == conv));
    for (final view in [chat.timeline(conv), chat.thread(conv, root.seq)]) {
      await view.shows((state) => state.isConnected);
      view.close();
    }
    Future<int> stored() async => (await store.keys()).where((key) => key.contains('views/$conv')).length;
    await until(() async => await stored() == 2);
    await chat.request('DELETE', ['conversations', conv]);
    await until(() async => await stored() == 0);
  },
};
