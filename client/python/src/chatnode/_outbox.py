"""Stores messages until the server has acknowledged them, and sends them in order."""

import asyncio
import time
from collections import deque
from collections.abc import Callable
from dataclasses import dataclass, field

from msgspec import Struct, structs

from ._credentials import Credentials
from ._errors import ChatError, RejectedError
from ._store import Store, delete_all
from ._transport import FOREVER, Call, json_of, log
from ._wire import decode, encode, idempotency_key, render_path
from .models import Ack, NewMessage, Problem

MESSAGES_MAX = 10_000
AGE_MAX_SECONDS = 6 * 24 * 3600  # the server deduplicates for seven days
_REMOVAL_DELAY_SECONDS = 0.25
_EXPIRED = Problem(type="urn:chatnode:error:expired", status=410, code="expired", title="the message could not be sent for six days")


class UnsentMessage(Struct, frozen=True, kw_only=True):
    """A message in the outbox."""

    id: str
    conv: str
    message: NewMessage
    time: int
    """When it entered the outbox, in Unix milliseconds."""
    error: Problem | None = None
    """Why it was rejected. It then stays until the application retries or discards it."""


@dataclass(eq=False)
class _Entry:
    key: str  # in the store; keys sort in the order of sending
    unsent: UnsentMessage
    outcome: Ack | ChatError | None = None
    settled: asyncio.Event = field(default_factory=asyncio.Event)

    def settle(self, outcome: Ack | ChatError) -> None:
        self.outcome = outcome
        self.settled.set()


class _Removals:
    """Deletes acknowledged messages from the store in groups, so that a backlog does not cost a sync for each.

    A message that a crash leaves behind is sent again with the same ID, which the server recognizes.
    """

    def __init__(self, store: Store) -> None:
        self._store = store
        self._keys: list[str] = []
        self._timer: asyncio.TimerHandle | None = None

    def add(self, key: str) -> None:
        self._keys.append(key)
        self._timer = self._timer or asyncio.get_running_loop().call_later(_REMOVAL_DELAY_SECONDS, self.commit)

    def commit(self) -> None:
        if self._timer is None:
            return
        self._timer.cancel()
        keys, self._keys, self._timer = self._keys, [], None
        try:
            delete_all(self._store, keys)
        except Exception:
            log.exception("cannot update the outbox in the store")


class AsyncDelivery:
    """A message that has entered the outbox."""

    def __init__(self, entry: _Entry, removals: _Removals) -> None:
        self.id = entry.unsent.id
        self._entry, self._removals = entry, removals

    async def ack(self, timeout: float | None = None) -> Ack:
        """Waits until the server has stored the message, or raises its rejection. After a TimeoutError, the outbox keeps trying."""
        async with asyncio.timeout(timeout):
            await self._entry.settled.wait()
        if isinstance(self._entry.outcome, Ack):
            self._removals.commit()  # no later run may find a message whose ack the application has seen
            return self._entry.outcome
        assert self._entry.outcome is not None
        raise self._entry.outcome


class Outbox:
    """The outbox of one user.

    Each message has its own key, so a write never replaces another message, not even an unreadable one. A conversation has a queue and a
    task exactly while it has messages that are waiting. Rejected messages are in no queue.
    """

    def __init__(self, credentials: Credentials, store: Store, changed: Callable[[UnsentMessage, Ack | None], None]) -> None:
        self._credentials, self._store, self._changed = credentials, store, changed
        self._entries: dict[str, _Entry] = {}
        self._queues: dict[str, deque[_Entry]] = {}
        self._tasks: dict[str, asyncio.Task[None]] = {}
        self._removals = _Removals(store)
        self._number = 0
        for key in sorted(store.keys("")):
            try:
                self._number = int(key.partition("-")[0])
                self._enter(_Entry(key, decode(store.read(key) or "", UnsentMessage)))
            except ValueError:
                log.error("the message %s in the outbox of %s is unreadable; it stays in the store, but is not sent", key, credentials.user)

    def unsent(self) -> list[UnsentMessage]:
        return [entry.unsent for entry in self._entries.values()]

    def add(self, conv: str, message: NewMessage, id: str) -> AsyncDelivery:
        if earlier := self._entries.get(id):
            return AsyncDelivery(earlier, self._removals)
        if len(self._entries) >= MESSAGES_MAX:
            raise ChatError("too_large", f"the outbox has reached its limit of {MESSAGES_MAX} messages; wait for their acks, and discard rejected ones")
        return self._append(conv, message, id)

    def retry(self, id: str) -> AsyncDelivery:
        unsent = self._rejected(id).unsent
        delivery = self._append(unsent.conv, unsent.message, idempotency_key())  # the server remembers the rejection of the old ID
        self.discard(id)
        return delivery

    def discard(self, id: str) -> None:
        entry = self._rejected(id)
        self._store.delete(entry.key)
        del self._entries[id]
        self._changed(entry.unsent, None)

    async def flush(self, timeout: float, conv: str | None = None) -> bool:
        """Waits until the messages that are now waiting have an outcome, and reports whether they have."""
        try:
            async with asyncio.timeout(timeout):
                for last in [queue[-1] for name, queue in self._queues.items() if conv in (None, name)]:
                    await last.settled.wait()
        except TimeoutError:
            return False
        return True

    def stop(self, error: ChatError) -> list[asyncio.Task[None]]:
        """Stops sending, and returns the cancelled tasks. The messages stay in the store."""
        self._removals.commit()
        waiting = [entry for queue in self._queues.values() for entry in queue]
        if waiting:
            log.warning("the outbox has stopped with %d unsent messages: %s", len(waiting), error)
        for entry in waiting:
            entry.settle(error)
        for task in self._tasks.values():
            task.cancel()
        return list(self._tasks.values())

    def _rejected(self, id: str) -> _Entry:
        entry = self._entries.get(id)
        if entry is None or entry.unsent.error is None:
            raise ChatError("not_found", f"the outbox has no rejected message with the ID {id}")
        return entry

    def _append(self, conv: str, message: NewMessage, id: str) -> AsyncDelivery:
        render_path(t"/v1/conversations/{conv}")  # a message that can never be sent must not enter the store
        text = encode(UnsentMessage(id=id, conv=conv, message=message, time=int(time.time() * 1000)))
        try:
            unsent = decode(text, UnsentMessage)  # a copy that the caller cannot change, exactly as a restart would read it
        except ValueError as error:
            raise ChatError("invalid", f"the message is malformed: {error}") from error
        self._number += 1
        entry = _Entry(f"{self._number:012}-{id}", unsent)
        self._store.write(entry.key, text)
        self._enter(entry)
        self._changed(unsent, None)
        return AsyncDelivery(entry, self._removals)

    def _enter(self, entry: _Entry) -> None:
        unsent = entry.unsent
        self._entries[unsent.id] = entry
        if unsent.error:
            entry.settle(RejectedError(unsent.error))
        elif unsent.conv in self._queues:
            self._queues[unsent.conv].append(entry)
        else:
            self._queues[unsent.conv] = deque([entry])
            self._tasks[unsent.conv] = asyncio.create_task(self._drain(unsent.conv))

    async def _drain(self, conv: str) -> None:
        queue = self._queues[conv]
        while queue:
            try:
                outcome: Ack | RejectedError = await self._deliver(queue[0].unsent)
            except RejectedError as error:
                outcome = error
            except Exception:  # for example, a full disk while the device ID is stored
                if self._credentials.ended:
                    return
                log.exception("cannot send a message to %s", conv)
                await asyncio.sleep(5)
                continue
            self._record(queue.popleft(), outcome)
        del self._queues[conv], self._tasks[conv]
        if not self._queues:
            self._removals.commit()

    async def _deliver(self, unsent: UnsentMessage) -> Ack:
        def check_age() -> None:
            # The wall clock is checked before each attempt, because the monotonic one stands still while the machine sleeps.
            if time.time() - unsent.time / 1000 > AGE_MAX_SECONDS:
                raise RejectedError(_EXPIRED)

        call = Call("POST", t"/v1/conversations/{unsent.conv}/messages", unsent.message, key=unsent.id, patience=FOREVER, before_attempt=check_age)
        return await self._credentials.send(call, json_of(Ack))

    def _record(self, entry: _Entry, outcome: Ack | RejectedError) -> None:
        try:
            if isinstance(outcome, Ack):
                del self._entries[entry.unsent.id]
                self._removals.add(entry.key)
            else:
                log.warning("a message to %s was rejected: %s", entry.unsent.conv, outcome)
                entry.unsent = structs.replace(entry.unsent, error=outcome.problem)
                self._store.write(entry.key, encode(entry.unsent))
        except Exception:  # after a restart, the message is sent again with the same ID, which is harmless
            log.exception("cannot update the outbox in the store")
        entry.settle(outcome)
        self._changed(entry.unsent, outcome if isinstance(outcome, Ack) else None)
