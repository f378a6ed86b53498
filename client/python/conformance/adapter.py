"""The adapter for docs/reference/conformance.md. With --sync, it uses ChatClient instead of AsyncChatClient."""

import asyncio
import inspect
import json
import os
import sys
from pathlib import Path
from typing import Any

import msgspec

from chatnode import AsyncChatClient, AsyncView, ChatClient, ChatError, FileStore, View
from chatnode.models import Attachment, Message, NewMessage, PushSubscription


async def result(value: Any) -> Any:
    """Lets the same code call both clients."""
    return await value if inspect.isawaitable(value) else value


class Adapter:
    def __init__(self, chat: ChatClient | AsyncChatClient) -> None:
        self.chat = chat
        self.views: dict[str, View[Any] | AsyncView[Any]] = {}

    async def answer(self, command: dict[str, Any]) -> object:
        match command:
            case {"do": "open", "view": name, "conv": conv, "thread": seq} if seq:
                self.views[name] = self.chat.thread(conv, seq)
            case {"do": "open", "view": name}:
                self.views[name] = self.chat.timeline(command["conv"]) if command.get("conv") else self.chat.conversations()
            case {"do": "show", "view": name}:
                return self.show(name)
            case {"do": "presence", "users": users}:
                return {"users": await result(self.chat.presence(users, command.get("conv")))}
            case {"do": "upload", "conv": conv, "path": path, "name": name}:
                return {"attachment": await result(self.chat.upload(conv, path, name))}
            case _:
                await result(self.act(command))
        return {}

    def act(self, command: dict[str, Any]) -> object:
        match command:
            case {"do": "older", "view": name}:
                return self.views[name].load_older()
            case {"do": "send", "conv": conv, "message": message}:
                return self.chat.send(conv, msgspec.convert(message, NewMessage))
            case {"do": "edit", "conv": conv, "seq": seq, "text": text}:
                return self.chat.edit(conv, seq, text)
            case {"do": "delete", "conv": conv, "seq": seq}:
                return self.chat.delete(conv, seq)
            case {"do": "react", "conv": conv, "seq": seq, "emoji": emoji}:
                return self.chat.react(conv, seq, emoji, remove=command.get("remove", False))
            case {"do": "vote", "view": name, "seq": seq}:
                return self.chat.vote(self.message(name, seq), command.get("option", 0))
            case {"do": "click", "view": name, "seq": seq, "value": value}:
                return self.chat.click(self.message(name, seq), value)
            case {"do": "read", "conv": conv, "seq": seq}:
                return self.chat.mark_read(conv, seq)
            case {"do": "typing", "conv": conv}:
                return self.chat.typing(conv)
            case {"do": "download", "conv": conv, "attachment": attachment, "path": path}:
                return self.chat.download(conv, msgspec.convert(attachment, Attachment), path)
            case {"do": "push", "subscription": subscription}:
                return self.chat.register_push(msgspec.convert(subscription, PushSubscription))
            case {"do": "sign_in", "user": user, "password": password}:
                return self.chat.sign_in(user, password)
            case {"do": "sign_out"}:
                return self.chat.sign_out()
        raise ChatError("unsupported", f"the command {command['do']} is not supported")

    def message(self, view: str, seq: int) -> Message:
        return next(item for item in self.views[view].state.items if isinstance(item, Message) and item.seq == seq)

    def show(self, view: str) -> object:
        state = self.views[view].state
        return {
            "items": state.items,
            "more": state.has_older,
            "unsent": [{"text": unsent.message.text, "error": unsent.error.code if unsent.error else ""} for unsent in state.unsent],
            "typing": state.typing,
            "receipts": {user: receipt.read for user, receipt in state.receipts.items()},
            "names": dict(state.names),
            "ended": state.error.code if state.error else "",
        }


async def main() -> None:
    token_file = os.environ.get("CHATNODE_TOKEN_FILE")
    client = ChatClient if "--sync" in sys.argv else AsyncChatClient
    token = Path(token_file).read_text if token_file else None
    chat = client(os.environ["CHATNODE_URLS"], token, user=os.environ.get("CHATNODE_USER"), store=FileStore(os.environ["CHATNODE_STORE"]))
    if isinstance(chat, AsyncChatClient):
        await chat.__aenter__()
    adapter = Adapter(chat)
    while line := await asyncio.to_thread(sys.stdin.buffer.readline):
        try:
            answer = await adapter.answer(json.loads(line))
        except ChatError as error:
            print(error, file=sys.stderr)
            answer = {"error": error.code}
        print(json.dumps(msgspec.to_builtins(answer)), flush=True)
    await result(chat.close(timeout=0))


asyncio.run(main())
