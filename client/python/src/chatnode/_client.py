"""The asynchronous client of one user or bot."""

import itertools
import os
import time
from collections.abc import AsyncGenerator, Callable, Sequence
from contextlib import aclosing
from pathlib import Path
from string.templatelib import Template
from typing import Any, Self

from . import _files
from ._account import Account
from ._credentials import TokenSource
from ._errors import ChatError, UnreachableError
from ._inbox import Inbox
from ._outbox import AsyncDelivery, UnsentMessage
from ._store import MemoryStore, Store
from ._stream import AsyncStream
from ._transport import PATIENCE_SECONDS, Call, Query, Transport, any_body, json_of
from ._view import AsyncView
from ._wire import idempotency_key
from .models import (
    Ack,
    Attachment,
    Conversation,
    CurrentMessage,
    Message,
    MessageEdit,
    NewConversation,
    NewMessage,
    Presence,
    PresenceList,
    PushSubscription,
    SystemMessage,
)

_TYPING_SECONDS = 2.5  # slightly less than the three seconds after which a caller should repeat it
_PRESENCE_USERS_MAX = 100


class AsyncChatClient:
    """The client of one user or bot, for asyncio. Use it in `async with`, which also resumes sending the messages in its store.

    Args:
        urls: One or more nodes, front-ends or proxies. A string may list several with commas.
        token: An API key, a token, or a function that returns a new token. Without it, the client uses a password session.
        user: The token's user. If it is omitted, the client must reach the server once before it can use its outbox.
        store: Keeps the session, the outbox and the positions of `messages`. The default keeps them in memory.
        on_user: Called on the event loop when `user` changes.
    """

    def __init__(
        self,
        urls: str | Sequence[str],
        token: TokenSource | None = None,
        *,
        user: str | None = None,
        store: Store | None = None,
        on_user: Callable[[str | None], object] | None = None,
    ) -> None:
        if user and token is None:
            raise ChatError("invalid", "pass a token together with the user, or omit both and call sign_in")
        self._account = Account(Transport(urls), MemoryStore() if store is None else store, token, user or "", on_user)
        self._typed: dict[str, float] = {}

    async def __aenter__(self) -> Self:
        self._account.start()
        return self

    async def __aexit__(self, _type: object, failure: BaseException | None, _traceback: object) -> None:
        interrupted = failure is not None and not isinstance(failure, Exception)
        await self.close(0 if interrupted else PATIENCE_SECONDS)

    async def close(self, timeout: float = PATIENCE_SECONDS) -> None:
        """Ends all views, and waits up to `timeout` seconds for the outbox. Messages that are still unsent stay in the store."""
        await self._account.close(timeout)

    @property
    def user(self) -> str | None:
        """The user's ID. It is None while they are signed out, or until the server has named the user of the token."""
        return self._account.user

    async def sign_in(self, user: str, password: str, code: str | None = None) -> None:
        """Starts a password session. After a rejection with the reason `second_factor_required`, call it again with a code."""
        await self._account.sign_in({"user": user, "password": password, **({"second_factor": {"code": code}} if code else {})})

    async def sign_out(self) -> None:
        """Deletes the user's data from the store, including unsent messages. If the server is reachable, it also revokes the session."""
        await self._account.sign_out()

    def conversations(self) -> AsyncView[Conversation]:
        """Opens a live view of the conversation list."""
        return self._account.open_view(None, None)

    def timeline(self, conv: str) -> AsyncView[Message | SystemMessage]:
        """Opens a live view of a conversation."""
        return self._account.open_view(conv, None)

    def thread(self, conv: str, seq: int) -> AsyncView[Message]:
        """Opens a live view of the thread that contains a message."""
        return self._account.open_view(conv, seq)

    async def messages(self) -> AsyncGenerator[CurrentMessage]:
        """Yields each new message that others send to the user's conversations. The first run with a store begins at the present.

        A message counts as handled when the loop asks for the next one. If the loop ends before that, the next run repeats the message.
        """
        credentials = await self._account.identified()
        async with aclosing(Inbox(credentials, self._account.store_of(credentials, "inbox")).messages()) as messages:
            async for message in messages:
                yield message

    async def send(self, conv: str, message: str | NewMessage, *, key: str | None = None) -> AsyncDelivery:
        """Stores a message in the outbox, which sends it. Within seven days, all calls with the same key and message send it only once."""
        outbox = await self._account.outbox()
        id = idempotency_key(None if key is None else f"{self.user}/{conv}/{key}")
        return outbox.add(conv, NewMessage(text=message) if isinstance(message, str) else message, id)

    def stream(self, conv: str, message: NewMessage | None = None, *, key: str | None = None) -> AsyncStream:
        """Returns a streamed message to write in a `with` block. With a key, a repeated attempt writes into the same message.

        `message` has the other fields, such as `content_type`. Its buttons and preview are added at the end.
        """

        async def after_earlier_messages() -> None:
            if not await (await self._account.outbox()).flush(PATIENCE_SECONDS, conv):
                raise UnreachableError(f"earlier messages to {conv} are still in the outbox; try again later")

        return AsyncStream(self._account.credentials(), conv, message or NewMessage(), key, after_earlier_messages)

    async def unsent(self) -> list[UnsentMessage]:
        """Returns the messages in the outbox, including the rejected ones."""
        return (await self._account.outbox()).unsent()

    async def retry(self, id: str) -> AsyncDelivery:
        """Sends a rejected message again, with a new ID."""
        return (await self._account.outbox()).retry(id)

    async def discard(self, id: str) -> None:
        """Removes a rejected message from the outbox."""
        (await self._account.outbox()).discard(id)

    async def edit(self, conv: str, seq: int, edit: str | MessageEdit) -> Ack:
        return await self._change("PATCH", t"/v1/conversations/{conv}/messages/{seq}", MessageEdit(text=edit) if isinstance(edit, str) else edit)

    async def delete(self, conv: str, seq: int) -> Ack:
        return await self._change("DELETE", t"/v1/conversations/{conv}/messages/{seq}")

    async def react(self, conv: str, seq: int, emoji: str, *, remove: bool = False) -> Ack:
        return await self._change("PUT", t"/v1/conversations/{conv}/messages/{seq}/reaction", {"text": emoji, "action": "remove" if remove else "add"})

    async def vote(self, message: Message | CurrentMessage, option: int, *, remove: bool = False) -> Ack:
        """Votes in a poll, or withdraws a vote. The first option is 0."""
        if message.poll is None or not 0 <= option < len(message.poll.options):
            raise ChatError("invalid", f"message {message.seq} has no poll with the option {option}; the first option is 0")
        return await self.react(message.conv, message.seq, message.poll.options[option].reaction, remove=remove)

    async def close_poll(self, conv: str, seq: int) -> Ack:
        return await self._change("POST", t"/v1/conversations/{conv}/messages/{seq}/close")

    async def click(self, message: Message | CurrentMessage, value: str) -> AsyncDelivery:
        """Clicks the button with a value. The click goes through the outbox."""
        for button in message.buttons:
            if button.value == value:
                return await self.send(message.conv, NewMessage(text=button.label, target=message.seq, click=value))
        raise ChatError("invalid", f"message {message.seq} has no button with the value {value!r}")

    async def mark_read(self, conv: str, seq: int) -> None:
        await self.request("POST", "/v1/marks", {"marks": [{"conv": conv, "read": seq}]})

    async def mark_thread_read(self, conv: str, thread: int, seq: int) -> None:
        await self.request("POST", t"/v1/conversations/{conv}/answers/read", {"target": thread, "read": seq})

    async def typing(self, conv: str) -> None:
        """Shows that the user is typing, for a few seconds. Call it as often as you like. It ignores temporary failures."""
        now = time.monotonic()
        self._typed = {name: when for name, when in self._typed.items() if now - when < _TYPING_SECONDS}
        if conv in self._typed:
            return
        self._typed[conv] = now
        try:
            await self._account.credentials().send(Call("POST", t"/v1/conversations/{conv}/typing", patience=_TYPING_SECONDS), any_body)
        except ChatError as error:
            if not error.retryable:
                raise

    async def presence(self, users: str | Sequence[str], conv: str | None = None) -> list[Presence]:
        """Returns the status of those users who let this one see it. `conv` names a conversation that they share."""
        found: list[Presence] = []
        for batch in itertools.batched([users] if isinstance(users, str) else users, _PRESENCE_USERS_MAX, strict=False):
            call = Call("GET", "/v1/presence", query={"users": ",".join(batch), **({"conv": conv} if conv else {})})
            found += (await self._account.credentials().send(call, json_of(PresenceList))).users
        return found

    async def upload(self, conv: str, source: str | os.PathLike[str] | bytes, name: str | None = None) -> Attachment:
        """Uploads the file at a path, or bytes with a name. Put the result into the `attachments` of a message."""
        return await _files.upload(self._account.credentials(), conv, source, name)

    async def download(self, conv: str, attachment: Attachment, path: str | os.PathLike[str]) -> None:
        """Saves an attachment. The file appears at the path only when it is complete and verified."""
        await _files.download(self._account.credentials(), conv, attachment, Path(path))

    async def register_push(self, subscription: PushSubscription) -> None:
        """Registers a push subscription or a webhook for this device."""
        await self._account.set_push("PUT", subscription)

    async def unregister_push(self) -> None:
        await self._account.set_push("DELETE", None)

    async def create_conversation(self, conversation: NewConversation) -> Ack:
        return await self._change("POST", "/v1/conversations", conversation)

    async def direct(self, user: str) -> str:
        """Creates or finds the direct conversation with a user, and returns its ID."""
        return (await self.create_conversation(NewConversation(kind="direct", to=user))).conv

    async def request(self, method: str, path: str | Template, body: object = None, *, query: Query | None = None, key: str | None = None) -> Any:
        """Calls any route, and returns its JSON. The values in a template string are escaped: `t"/v1/conversations/{conv}"`.

        Requests with the same key and content take effect once.
        """
        return await self._account.credentials().send(Call(method.upper(), path, body, query=query or {}, key=idempotency_key(key)), any_body)

    async def _change(self, method: str, path: str | Template, body: object = None) -> Ack:
        return await self._account.credentials().send(Call(method, path, body), json_of(Ack))
