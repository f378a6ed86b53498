/// The adapter that docs/reference/conformance.md describes. It uses only the package's public API.
library;

import 'dart:convert';
import 'dart:io';

import 'package:chatnode/chatnode.dart';

typedef Json = Map<String, Object?>;

Future<void> main() async {
  final environment = Platform.environment;
  final urls = environment['CHATNODE_URLS']!.split(',');
  final store = FileStore(Directory(environment['CHATNODE_STORE']!));
  final chat = await switch (environment) {
    {'CHATNODE_USER': final user, 'CHATNODE_TOKEN_FILE': final path} => ChatClient.withToken(urls, store: store, user: user, token: File(path).readAsString),
    _ => ChatClient.withSession(urls, store: store),
  };
  final adapter = Adapter(chat);
  await for (final line in stdin.transform(utf8.decoder).transform(const LineSplitter())) {
    Json answer;
    try {
      answer = await adapter.run(jsonDecode(line) as Json);
    } on ChatException catch (error) {
      stderr.writeln(error);
      answer = {'error': error.code};
    }
    stdout.add(utf8.encode('${jsonEncode(answer)}\n'));
  }
  await chat.close();
}

final class Adapter {
  Adapter(this.chat);

  final ChatClient chat;
  final views = <String, LiveView<LiveItem>>{};

  Future<Json> run(Json command) async {
    switch (command) {
      case {'do': 'open', 'view': final String name}:
        views[name]?.close();
        views[name] = switch (command) {
          {'conv': final String conv, 'thread': final int seq} => chat.thread(conv, seq),
          {'conv': final String conv} => chat.timeline(conv),
          _ => chat.conversations(),
        };
      case {'do': 'show', 'view': final String name}:
        return show(views[name]!.value);
      case {'do': 'older', 'view': final String name}:
        await views[name]!.loadOlder();
      case {'do': 'send', 'conv': final String conv, 'message': final Json message}:
        await chat.send(conv, NewMessage.fromJson(message));
      case {'do': 'edit', 'conv': final String conv, 'seq': final int seq, 'text': final String text}:
        await chat.edit(conv, seq, MessageEdit(text: text));
      case {'do': 'delete', 'conv': final String conv, 'seq': final int seq}:
        await chat.delete(conv, seq);
      case {'do': 'react', 'conv': final String conv, 'seq': final int seq, 'emoji': final String emoji}:
        await chat.react(conv, seq, emoji, remove: command['remove'] == true);
      case {'do': 'vote', 'view': final String name, 'seq': final int seq, 'option': final int option}:
        await chat.vote(find(name, seq), option);
      case {'do': 'click', 'view': final String name, 'seq': final int seq, 'value': final String value}:
        final message = find(name, seq);
        await chat.click(message, message.buttons.firstWhere((button) => button.value == value));
      case {'do': 'read', 'conv': final String conv, 'seq': final int seq}:
        await chat.markRead(conv, seq);
      case {'do': 'typing', 'conv': final String conv}:
        chat.typing(conv);
      case {'do': 'presence', 'conv': final String conv, 'users': final List<Object?> users}:
        final states = await chat.presence(users.cast(), conv: conv);
        return {'users': states};
      case {'do': 'upload', 'conv': final String conv, 'path': final String path, 'name': final String name}:
        return {'attachment': await chat.upload(conv, File(path), name: name)};
      case {'do': 'download', 'conv': final String conv, 'attachment': final Json attachment, 'path': final String path}:
        await chat.download(conv, Attachment.fromJson(attachment), File(path));
      case {'do': 'push', 'subscription': final Json subscription}:
        await chat.registerPush(PushSubscription.fromJson(subscription));
      case {'do': 'sign_in', 'user': final String user, 'password': final String password}:
        await chat.signIn(user, password);
      case {'do': 'sign_out'}:
        await chat.signOut();
      case {'do': 'pause'}:
        await chat.pause();
      case {'do': 'resume'}:
        chat.resume();
      default:
        return {'error': 'unsupported'};
    }
    return {};
  }

  Message find(String view, int seq) => views[view]!.value.items.whereType<Message>().firstWhere((message) => message.seq == seq);

  Json show(ViewState<LiveItem> state) => {
    'items': state.items,
    'more': state.hasOlder,
    'unsent': [
      for (final entry in state.unsent) {'text': entry.message.text, 'error': ?entry.error?.code},
    ],
    'typing': state.typing,
    'receipts': state.receipts.map((user, receipt) => MapEntry(user, receipt.read)),
    'names': state.names,
    'ended': ?state.error?.code,
  };
}
