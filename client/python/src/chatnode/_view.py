"""A live view: it keeps its items current, and presents them together with the user's unsent messages."""

import asyncio
import random
import time
from collections.abc import AsyncGenerator, Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from string.templatelib import Template
from typing import Self, cast

from msgspec import structs

from ._credentials import Credentials
from ._errors import ChatError, UnreachableError
from ._http import Response
from ._items import Items, Positioned
from ._outbox import UnsentMessage
from ._transport import FOREVER, Call
from ._wire import EventParser, decode_event, render_path
from .models import Ack, Conversation, LiveEvent, Message, Receipt, Typing, User

_OLDER_ATTEMPTS_MAX = 5


@dataclass(frozen=True, kw_only=True)
class ViewState[T]:
    """What a view shows at one moment."""

    items: tuple[T, ...]
    """In ascending order of position, so the latest message or conversation is last."""
    has_older: bool
    names: Mapping[str, str]
    """By user ID. Show the ID if a name is missing."""
    receipts: Mapping[str, Receipt]
    """Those of the other members, by user ID."""
    typing: tuple[str, ...]
    unsent: tuple[UnsentMessage, ...]
    """The user's messages that are not yet among the items."""
    loading: bool
    connected: bool
    error: ChatError | None
    """Why the view has ended, for example because the user was removed."""


class AsyncView[T]:
    """The conversation list, a timeline or a thread. It reconnects until it is closed, or until the user loses access."""

    def __init__(
        self, credentials: Credentials, outbox: Callable[[], list[UnsentMessage]], on_end: Callable[[Self], None], conv: str | None, thread: int | None
    ) -> None:
        self._credentials, self._outbox, self._conv, self._thread = credentials, outbox, conv, thread
        self._path = t"/v1/live" if conv is None else t"/v1/conversations/{conv}/live"
        render_path(self._path)
        self._query = {} if thread is None else {"thread": thread}
        self._items = Items()
        self._loading, self._connected, self._ended = True, False, False
        self._error: ChatError | None = None
        self._acknowledged: dict[int, UnsentMessage] = {}  # by seq: sent messages whose event is still on its way
        self._older = asyncio.Lock()
        self._changed = asyncio.Event()  # replaced after each change, so that any number of iterators can wait for it
        self._task = asyncio.create_task(self._follow())
        self._task.add_done_callback(lambda _: on_end(self))

    @property
    def state(self) -> ViewState[T]:
        items, others = self._items.shown(), self._items.by_key.values()
        if not self._connected:  # otherwise the server removes expired messages, by a clock that is more reliable
            items = _without_expired(items, time.time() * 1000)
        return ViewState(
            items=cast("tuple[T, ...]", tuple(items)),
            has_older=self._items.floor > 0,
            names=frozendict({item.user: item.name for item in others if isinstance(item, User)}),
            receipts=frozendict({item.user: item for item in others if isinstance(item, Receipt)}),
            typing=tuple(user for item in others if isinstance(item, Typing) for user in item.users),
            unsent=self._unsent(),
            loading=self._loading,
            connected=self._connected,
            error=self._error,
        )

    async def __aiter__(self) -> AsyncGenerator[ViewState[T]]:
        """Yields the current state and each later one, until the view ends. A slow reader skips to the latest state."""
        previous = None
        while True:
            changed, ended, state = self._changed, self._ended, self.state
            if state != previous:
                yield state
            if ended:
                return
            previous = state
            with suppress(TimeoutError):
                async with asyncio.timeout(None if state.connected else 1):  # messages also expire while the view is offline
                    await changed.wait()

    async def load_older(self) -> None:
        """Adds one page of older items, if there are any."""

        async def read(response: Response) -> LiveEvent:
            return decode_event(await response.read())

        async with self._older:
            for _ in range(_OLDER_ATTEMPTS_MAX):
                if self._ended or self._items.floor == 0:
                    return
                generation = self._items.generation
                page = await self._credentials.send(Call("GET", self._path + Template("/older"), query={**self._query, "floor": self._items.floor}), read)
                if generation == self._items.generation:
                    self._items.apply_page(page)
                    self._notify()
                    return
            raise UnreachableError("the view kept changing while older items were loading; try again")

    async def close(self) -> None:
        self._end(None)
        await asyncio.wait([self._task])

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def _follow(self) -> None:
        acknowledged_earlier: list[int] = []

        def before_attempt() -> None:
            acknowledged_earlier[:] = self._acknowledged

        async def read(response: Response) -> None:
            if not response.headers.get("Content-Type", "").startswith("text/event-stream"):
                raise ValueError("the body is not an event stream")
            parser = EventParser()
            try:
                async for chunk in response.content.iter_any():
                    for data in parser.feed(chunk):
                        event = decode_event(data)
                        call.query, call.failures = {**self._query, "cursor": event.cursor} if event.cursor else self._query, 0
                        self._apply(event, acknowledged_earlier)
            finally:
                self._connected = False
                self._items.clear_typing()
                self._notify()
            raise UnreachableError("the stream has ended", retry_after=random.uniform(1, 2))

        call = Call("GET", self._path, query=self._query, patience=FOREVER, before_attempt=before_attempt)
        try:
            await self._credentials.send(call, read)
        except ChatError as error:
            self._end(error)
        except Exception as error:  # a reader's wait must end even if the application's store has failed
            self._end(ChatError("internal", f"the view has failed: {error!r}"))
            raise

    def _apply(self, event: LiveEvent, acknowledged_earlier: list[int]) -> None:
        self._items.apply_event(event)
        if not self._older.locked():  # in a busy conversation, a rising floor would invalidate every page
            self._items.trim()
        if event.reset:  # if it lacks a message that was acknowledged before the request, a restore has lost that message
            self._acknowledged = {seq: unsent for seq, unsent in self._acknowledged.items() if seq not in acknowledged_earlier}
        self._loading, self._connected = False, True
        self._notify()

    def _outbox_changed(self, unsent: UnsentMessage, ack: Ack | None) -> None:
        if unsent.conv == self._conv:
            if ack:
                self._acknowledged[ack.seq] = unsent
            self._notify()

    def _unsent(self) -> tuple[UnsentMessage, ...]:
        messages = [item for item in self._items.by_key.values() if isinstance(item, Message)]
        arrived, targets = {message.id for message in messages}, {self._thread, *(message.seq for message in messages)}

        def belongs(unsent: UnsentMessage) -> bool:
            message = unsent.message
            if self._thread is not None:
                return message.target in targets
            return message.only != "thread" and (not message.click or bool(message.inline))

        candidates = [*self._acknowledged.values(), *self._outbox()] if not self._error else []
        return tuple({unsent.id: unsent for unsent in candidates if unsent.conv == self._conv and unsent.id not in arrived and belongs(unsent)}.values())

    def _notify(self) -> None:
        if self._acknowledged:
            latest = max((item.position for item in self._items.shown()), default=self._items.floor - 1)
            self._acknowledged = {seq: unsent for seq, unsent in self._acknowledged.items() if seq > latest}
        self._changed.set()
        self._changed = asyncio.Event()

    def _end(self, error: ChatError | None) -> None:
        if self._ended:
            return
        self._ended, self._error, self._loading, self._connected = True, error, False, False
        if error:
            self._items.apply_event(LiveEvent(reset=True, cursor="", floor=0, put=(), drop=()))
        if self._task is not asyncio.current_task():
            self._task.cancel()
        self._notify()


def _without_expired(items: list[Positioned], now_ms: float) -> list[Positioned]:
    result = []
    for item in items:
        match item:
            case Message() if 0 < item.expires <= now_ms:
                continue
            case Conversation() if item.row.last and 0 < item.row.last.expires <= now_ms:
                item = structs.replace(item, row=structs.replace(item.row, last=None))
        result.append(item)
    return result
