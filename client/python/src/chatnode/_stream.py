"""Writes a streamed message, as docs/guides/streamed-messages.md specifies."""

import asyncio
import time
from collections.abc import Awaitable, Callable
from contextlib import suppress
from typing import Self

from msgspec import Struct, structs

from ._credentials import Credentials
from ._errors import ChatError
from ._transport import PATIENCE_SECONDS, Call, json_of, log
from ._wire import idempotency_key
from .models import Ack, CurrentMessage, MessageEdit, NewMessage

_FIRST_DELAY_SECONDS = 0.25
_HEARTBEAT_SECONDS = 30
_BYTES_PER_SECOND = 8192  # each update has the whole text, so a long text is updated less often
_INTERRUPTED_SECONDS = 3  # how long Ctrl-C or a cancellation waits for the final text
_PLACEHOLDER = "…"  # what the server stores for an empty beginning


class _Messages(Struct):
    messages: list[CurrentMessage]


class AsyncStream:
    """A message that readers see while it is being written. Leaving its `with` block finishes it, even after an exception."""

    def __init__(self, credentials: Credentials, conv: str, message: NewMessage, key: str | None, ready: Callable[[], Awaitable[None]]) -> None:
        self.seq = 0
        """The message's sequence number, once the server has stored it."""
        self.finished = False
        """True at the start of the block if an earlier attempt with the same key has finished the message. Writes are then ignored."""
        self._credentials, self._conv, self._message, self._key, self._ready = credentials, conv, message, key, ready
        self._text = message.text or ""
        self._accepted = ""  # the latest text that the server has
        self._written, self._closing = asyncio.Event(), asyncio.Event()
        self._updates: asyncio.Task[None] | None = None

    async def __aenter__(self) -> Self:
        await self._ready()
        if self._key is not None:  # the first message must be the same in every attempt, so it has no text
            ack = await self._send(self._beginning(None), f"{self._credentials.user}/{self._conv}/{self._key}")
            self.finished = ack.dup and not await self._is_unfinished()
        if not self.finished:
            self._updates = asyncio.create_task(self._update())
        return self

    async def write(self, text: str) -> None:
        """Appends text without waiting for the network. It raises the rejection of an earlier update, so that the producer can stop."""
        if self._closing.is_set() or not (self._updates or self.finished):
            raise ChatError("invalid", "write to a stream only inside its with block")
        if self._updates and self._updates.done():
            self._updates.result()
        self._text += text
        self._written.set()
        await asyncio.sleep(0)  # a producer that never waits must not keep the updates from running

    async def __aexit__(self, _type: object, failure: BaseException | None, _traceback: object) -> None:
        self._closing.set()
        self._written.set()
        if self._updates is None:
            return
        interrupted = failure is not None and not isinstance(failure, Exception)
        try:
            async with asyncio.timeout(_INTERRUPTED_SECONDS if interrupted else None):
                await self._finish(self._updates)
        except (ChatError, TimeoutError) as error:
            if failure is None:
                raise
            log.debug("cannot finish the streamed message in %s: %r", self._conv, error)  # the producer's exception matters more

    async def _finish(self, updates: asyncio.Task[None]) -> None:
        try:
            await updates
            if self.seq:
                await self._edit(self._final(self._text))
            elif self._text.strip():  # a short answer becomes an ordinary message
                await self._send(structs.replace(self._message, text=self._text))
        except ChatError as error:
            if self.seq and not error.retryable:  # for example, the text has become too long
                with suppress(ChatError):
                    await self._edit(MessageEdit(text=self._accepted or _PLACEHOLDER))
            raise
        self.finished = True

    async def _update(self) -> None:
        await self._written.wait()
        delay, updated = _FIRST_DELAY_SECONDS, time.monotonic()
        while True:
            with suppress(TimeoutError):
                await asyncio.wait_for(self._closing.wait(), delay)
            if self._closing.is_set():
                return
            text = self._text
            is_due = text != self._accepted or time.monotonic() - updated >= _HEARTBEAT_SECONDS
            if is_due and text.strip():
                await self._show(text)
                updated = time.monotonic()
            delay = min(max(1, len(text.encode()) / _BYTES_PER_SECOND), _HEARTBEAT_SECONDS)

    async def _show(self, text: str) -> None:
        try:
            if self.seq:
                await self._edit(MessageEdit(text=text, more=True), patience=0)
            else:
                await self._send(self._beginning(text))
            self._accepted = text
        except ChatError as error:
            if not (self.seq and error.retryable):  # the next update repeats the whole text, so one can be lost
                raise

    def _beginning(self, text: str | None) -> NewMessage:
        return structs.replace(self._message, text=text, more=True, buttons=None, preview=None)

    def _final(self, text: str) -> MessageEdit:
        return MessageEdit(text=text if text.strip() else _PLACEHOLDER, buttons=self._message.buttons, preview=self._message.preview)

    async def _send(self, message: NewMessage, name: str | None = None) -> Ack:
        ack = await self._credentials.send(Call("POST", t"/v1/conversations/{self._conv}/messages", message, key=idempotency_key(name)), json_of(Ack))
        self.seq = ack.seq
        return ack

    async def _edit(self, edit: MessageEdit, patience: float = PATIENCE_SECONDS) -> None:
        await self._credentials.send(Call("PATCH", t"/v1/conversations/{self._conv}/messages/{self.seq}", edit, patience=patience), json_of(Ack))

    async def _is_unfinished(self) -> bool:
        call = Call("GET", t"/v1/conversations/{self._conv}/messages", query={"after": self.seq - 1, "limit": 1, "current": True})
        page = await self._credentials.send(call, json_of(_Messages))
        return any(message.seq == self.seq and message.more and not message.deleted for message in page.messages)
