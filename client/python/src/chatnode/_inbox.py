"""Delivers each new message of all of a user's conversations, at least once and in order within a conversation.

A live view cannot do this, because it skips to the latest page after a gap. The conversation list says which conversations have changed,
and their logs are read from positions in the store.
"""

import asyncio
from collections.abc import AsyncGenerator

from msgspec import Struct, json, structs

from ._credentials import Credentials
from ._errors import ChatError
from ._http import Response
from ._store import Store
from ._transport import FOREVER, LONG_POLL_WAIT, Call, Query, json_of, log
from ._wire import decode
from .models import ConversationRow, CurrentMessage, Entry

_PAGE_SIZE = 200
_READ_PATIENCE_SECONDS = 2  # then the other conversations get their turn
_PARTIAL_DELAY_SECONDS = 1
_STARTED_KEY = "started"


class _Position(Struct):
    """The last entry that has been handled. A restore changes the cluster's ID and reuses sequence numbers, so only the time is valid then."""

    cluster: str
    seq: int
    time: int
    is_member: bool = True  # a user who is added again may be able to read what was written in their absence


class _Feed(Struct):
    rows: list[ConversationRow]
    token: str = ""
    before: str = ""
    partial: bool = False


class _Page(Struct):
    head: int
    entries: list[Entry]
    messages: list[CurrentMessage] = []
    more: bool = False
    cluster: str = ""  # from the response's header

    def by_seq(self) -> dict[int, CurrentMessage]:
        return {message.seq: message for message in self.messages}


class _Metadata(Struct):
    more: bool = False
    streamed: bool = False


type _Step = tuple[CurrentMessage | None, _Position]
"""A message to deliver, and the position to store afterwards."""


class Inbox:
    def __init__(self, credentials: Credentials, store: Store) -> None:
        self._credentials, self._store = credentials, store
        self._cluster = ""  # the one that issued the sync token
        self._token = ""
        self._partial = False

    async def messages(self) -> AsyncGenerator[CurrentMessage]:
        await self._start()
        behind: dict[str, None] = {}  # the conversations with unread entries, as an ordered set
        while True:
            for row in await self._changed_rows(wait=not behind):
                if not _is_readable(row):
                    behind.pop(row.conv, None)
                    if row.deleted:
                        self._store.delete(_key(row.conv))
                elif not self._is_current(row):
                    behind[row.conv] = None
            for conv in list(behind):  # one page each, so that a flood delays the others only a little
                try:
                    steps, more = await self._next_steps(conv)
                except ChatError as error:
                    self._credentials.check()
                    log.warning("cannot read the conversation %s: %s", conv, error)
                    if error.code in ("not_found", "forbidden"):
                        del behind[conv]
                    elif not error.retryable:
                        raise
                    await asyncio.sleep(min(error.retry_after, _READ_PATIENCE_SECONDS))
                    continue
                for message, position in steps:
                    if message:
                        yield message
                        self._credentials.check()  # signing out has deleted the positions
                    self._save(conv, position)
                if not more:
                    del behind[conv]

    async def _start(self) -> None:
        """On the first run, skips the history of the present conversations. Any conversation without a position is then a new one."""
        while not self._store.read(_STARTED_KEY):
            for row in await self._changed_rows(wait=False):
                if _is_readable(row) and not self._position(row.conv):
                    self._save(row.conv, _Position(self._cluster, row.head, row.time))
                    await asyncio.sleep(0)  # thousands of writes must not block the event loop
            if not self._partial:
                self._store.write(_STARTED_KEY, "true")
        self._token = ""  # an interrupted first run has left positions that may be behind

    async def _changed_rows(self, *, wait: bool) -> list[ConversationRow]:
        """Returns the rows that have changed since the previous call, or all rows at first."""

        async def read(response: Response) -> tuple[str, _Feed]:
            return response.headers.get("Chatnode-Cluster", ""), await json_of(_Feed)(response)

        if self._partial:
            await asyncio.sleep(_PARTIAL_DELAY_SECONDS)
        query: Query = {"limit": _PAGE_SIZE, "token": self._token} if self._token else {"limit": _PAGE_SIZE}
        first_query = {**query, "wait": LONG_POLL_WAIT} if wait and self._token else query
        cluster, first = await self._credentials.send(Call("GET", "/v1/feed", query=first_query, patience=FOREVER), read)
        if self._token and cluster != self._cluster:
            self._token = ""
            return await self._changed_rows(wait=False)
        pages = [first]
        while pages[-1].before:
            call = Call("GET", "/v1/feed", query={**query, "before": pages[-1].before}, patience=FOREVER)
            pages.append(await self._credentials.send(call, json_of(_Feed)))
        self._cluster, self._partial = cluster, any(page.partial for page in pages)
        if not any(page.partial for page in pages[1:]):  # otherwise the first page's token would skip the missing rows
            self._token = first.token
        return [row for page in pages for row in page.rows]

    async def _next_steps(self, conv: str) -> tuple[list[_Step], bool]:
        """Reads one page, and reports whether there are more. The last step has no message, and leads to the end of the page."""
        position = self._position(conv) or await self._joined(conv)
        page = await self._read(conv, {"after": position.seq, "current": True})
        if page.cluster != position.cluster:
            return [(None, await self._restored(conv, position))], True
        steps: list[_Step] = []
        messages = page.by_seq()
        for entry in page.entries:
            is_member = not self._changes_user(entry, "member_removed") and (position.is_member or self._changes_user(entry, "member_added"))
            position = _Position(page.cluster, entry.seq, entry.time, is_member)
            if is_member and (message := await self._completed_by(conv, entry, messages)):
                steps.append((message, position))
        return [*steps, (None, position)], page.more

    async def _restored(self, conv: str, lost: _Position) -> _Position:
        """Finds a position in a restored cluster by its time."""
        page = await self._read(conv, {"time": lost.time + 1})
        seq = next((entry.seq - 1 for entry in page.entries if entry.time > lost.time), page.head)
        return _Position(page.cluster, seq, lost.time)

    async def _joined(self, conv: str) -> _Position:
        """Finds where the user joined, because the conversation may also show them its earlier history."""
        page = await self._read(conv, {})
        while True:
            for entry in reversed(page.entries):
                if self._changes_user(entry, "member_added"):
                    return _Position(page.cluster, entry.seq, entry.time)
            if not (page.more and page.entries):
                return _Position(page.cluster, 0, 0)
            page = await self._read(conv, {"before": page.entries[0].seq})

    async def _completed_by(self, conv: str, entry: Entry, messages: dict[int, CurrentMessage]) -> CurrentMessage | None:
        """Returns the message to deliver for an entry. A streamed message is delivered for the edit that finishes it."""
        if entry.type not in ("message", "edit") or entry.sender == self._credentials.user:
            return None
        metadata = decode(entry.title, _Metadata) if entry.title.startswith("{") else _Metadata()
        if metadata.more or (entry.type == "edit" and not metadata.streamed):
            return None
        seq = entry.target if entry.type == "edit" else entry.seq
        message = messages.get(seq)
        if message is None or message.text_omitted:
            message = (await self._read(conv, {"after": seq - 1, "limit": 1, "current": True})).by_seq().get(seq)
        return None if message is None or message.deleted or message.imported else message

    async def _read(self, conv: str, query: Query) -> _Page:
        async def read(response: Response) -> _Page:
            return structs.replace(await json_of(_Page)(response), cluster=response.headers.get("Chatnode-Cluster", ""))

        call = Call("GET", t"/v1/conversations/{conv}/entries", query={"limit": _PAGE_SIZE, **query}, patience=_READ_PATIENCE_SECONDS)
        return await self._credentials.send(call, read)

    def _changes_user(self, entry: Entry, type: str) -> bool:
        return entry.type == type and any(change.user == self._credentials.user for change in entry.changes)

    def _is_current(self, row: ConversationRow) -> bool:
        position = self._position(row.conv)
        return position is not None and position.cluster == self._cluster and position.seq >= row.head

    def _position(self, conv: str) -> _Position | None:
        text = self._store.read(_key(conv))
        try:
            return decode(text, _Position) if text else None
        except ValueError as error:  # guessing would either skip messages or answer old ones again
            raise ChatError("corrupt", f"the stored position in {conv} is unreadable; start with an empty store to skip to the present") from error

    def _save(self, conv: str, position: _Position) -> None:
        self._store.write(_key(conv), json.encode(position).decode())


def _key(conv: str) -> str:
    return "position/" + conv


def _is_readable(row: ConversationRow) -> bool:
    return row.role != "none" and not row.deleted and not row.private
