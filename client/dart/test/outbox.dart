import 'dart:convert';
import 'dart:io';

import 'package:chatnode/chatnode.dart';
import 'package:chatnode/src/uuid.dart';

import 'support.dart';

final tests = <String, Future<void> Function()>{
  'unreadable and old messages stay in the store until they are retried or discarded': () async {
    final conv = await (await connect()).newGroup();
    final store = MemoryStore();
    final lastWeek = DateTime.now().subtract(const Duration(days: 7)).millisecondsSinceEpoch;
    await store.write('ann/outbox/000000000001/$conv', '{"id":');
    await store.write('ann/outbox/000000000002/$conv', jsonEncode({'id': randomUuid(), 'time': lastWeek, 'message': const NewMessage(text: 'old')}));
    final first = await connect(store: store);
    await first.say(conv, 'new');
    await first.close();

    final chat = await connect(store: store);
    final [corrupt, old] = chat.unsent.value;
    expect([corrupt.error?.code, old.error?.code, await store.read('ann/outbox/000000000001/$conv')], ['corrupt', 'expired', '{"id":']);
    final [retried, doubleTap] = await Future.wait([chat.retry(old), chat.retry(old)]);
    expect([retried!.id == old.id, doubleTap], [false, null]);
    await chat.discard(corrupt);
    final state = await chat.timeline(conv).shows((state) => state.isConnected && state.unsent.isEmpty);
    expect(state.texts, ['new', 'old']);
    await until(() async => !(await store.keys()).any((key) => key.contains('outbox')));
  },

  'send fails if the message cannot be stored': () async {
    final store = FullStore();
    final chat = await connect(store: store);
    final conv = await chat.newGroup();
    store.isFull = true;
    await thrown<FileSystemException>(() => chat.say(conv, 'lost'));
    store.isFull = false;
    await thrown<JsonUnsupportedObjectError>(() => chat.send(conv, NewMessage(text: 'lost', data: {'when': DateTime.now()})));
    expect((await chat.say(conv, 'kept')).msgNo, 1);
  },

  'slow mode holds back only its own conversation': () async {
    final bob = await connect(user: 'bob');
    final slow = await bob.newGroup(writer: 'ann');
    await bob.request('PATCH', ['conversations', slow], body: {'slow_ms': 3600000});
    final chat = await connect();
    await chat.say(slow, 'first');
    await chat.send(slow, const NewMessage(text: 'second'));
    await chat.say(await chat.direct('bob'), 'elsewhere');
    expect(
      [
        for (final entry in chat.unsent.value) [entry.message.text, entry.error],
      ],
      [
        ['second', null],
      ],
    );
  },

  'sending does not rebuild the views of other conversations': () async {
    final chat = await connect();
    final (shown, other) = (await chat.newGroup(), await chat.newGroup());
    final view = chat.timeline(shown);
    await view.shows((state) => state.isConnected);
    await chat.pause();
    final before = view.value;
    await chat.say(other, 'elsewhere');
    expect(identical(view.value, before), true);
  },

  'unsent still lists the waiting messages after closing': () async {
    final chat = await connect(token: () => throw const SocketException('offline'));
    await chat.send('tea', const NewMessage(text: 'later'));
    await chat.close();
    expect(chat.unsent.value.length, 1);
  },

  'writing is not reading, on a node of release 0.9.0 either': () async {
    final bob = await connect(user: 'bob');
    final conv = await bob.newGroup(writer: 'ann');
    await bob.say(conv, 'unread');
    final relay = await Relay.start();
    final chat = await connect(urls: [relay.url, nodeUrl]);
    final answer = await chat.say(conv, 'answer');
    ConversationRow? rowOf(ViewState<Conversation> state) => state.items.where((item) => item.row.conv == conv).firstOrNull?.row;
    expect(rowOf(await chat.conversations().shows((state) => rowOf(state)?.last?.seq == answer.seq))!.unread, 1);
    expect(relay.count('"keep_unread":true,"text":"answer"'), 1);
  },
};
