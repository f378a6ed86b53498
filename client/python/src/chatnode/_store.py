"""Where a client keeps what must survive a restart: its session, device ID, outbox and the positions of `messages`."""

import asyncio
import atexit
import itertools
import os
import sqlite3
import threading
from collections.abc import Iterable
from contextlib import closing, suppress
from pathlib import Path
from typing import Protocol

_OPEN_SECONDS = 1
_PARAMETERS_MAX = 999  # of a statement, before SQLite 3.32


class Store(Protocol):
    """A key-value store. The client calls it on its event loop, so it must be fast. A write must be atomic, and durable when it returns."""

    def read(self, key: str) -> str | None: ...

    def write(self, key: str, value: str) -> None: ...

    def delete(self, key: str) -> None:
        """Deletes a key if it exists."""

    def keys(self, prefix: str) -> list[str]:
        """Returns the keys that begin with the prefix, in any order."""


class MemoryStore:
    """A store that ends with its process."""

    def __init__(self) -> None:
        self._values: dict[str, str] = {}

    def read(self, key: str) -> str | None:
        return self._values.get(key)

    def write(self, key: str, value: str) -> None:
        self._values[key] = value

    def delete(self, key: str) -> None:
        self._values.pop(key, None)

    def keys(self, prefix: str) -> list[str]:
        return [key for key in self._values if key.startswith(prefix)]


class FileStore:
    """A store in an SQLite file that only its owner can read. It creates the directory if necessary."""

    def __init__(self, directory: str | os.PathLike[str]) -> None:
        self._path = Path(directory).expanduser().absolute() / "chatnode.sqlite"
        self._path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        if not self._path.exists():  # opening an existing file would release the locks that SQLite holds in other threads
            self._path.touch(mode=0o600)
        with suppress(sqlite3.OperationalError):  # if another process has the lock, the slower rollback journal is just as safe
            self._execute("PRAGMA journal_mode = WAL")
        self._execute("CREATE TABLE IF NOT EXISTS store (key TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID")  # one page per change

    def read(self, key: str) -> str | None:
        return next(iter(self._execute("SELECT value FROM store WHERE key = ?", key)), None)

    def write(self, key: str, value: str) -> None:
        self._execute("REPLACE INTO store VALUES (?, ?)", key, value)

    def delete(self, key: str) -> None:
        self._execute("DELETE FROM store WHERE key = ?", key)

    def keys(self, prefix: str) -> list[str]:
        return self._execute("SELECT key FROM store WHERE instr(key, ?) = 1", prefix)

    def _execute(self, statement: str, *values: str) -> list[str]:
        with _lock:
            if self not in _open:
                _open[self] = self._connect(), threading.Timer(_OPEN_SECONDS, rest, [self])
            database, timer = _open[self]
            try:
                return [row[0] for row in database.execute(statement, values)]
            finally:
                if not _is_on_event_loop():  # only a client's calls come in bursts, and a program that is about to fork needs no thread
                    rest(self)
                elif timer.ident is None:
                    timer.daemon = True
                    timer.start()

    def _connect(self) -> sqlite3.Connection:
        database = sqlite3.connect(self._path, autocommit=True, check_same_thread=False)
        try:
            database.execute("PRAGMA synchronous = FULL")
            database.execute("PRAGMA secure_delete = ON")  # sent messages and ended sessions must leave the file
            database.execute("PRAGMA wal_autocheckpoint = 24")  # syncing a log that is overwritten costs less than syncing one that grows
        except BaseException:
            database.close()
            raise
        return database


# A FileStore is open for a second at a time. So it needs no closing, and its write-ahead log does not keep deleted values for longer.
_open: dict[FileStore, tuple[sqlite3.Connection, threading.Timer]] = {}
_lock = threading.RLock()  # guards _open and the use of its connections


def rest(store: Store) -> None:
    """Closes a FileStore until its next use, which removes deleted values from the disk."""
    with _lock:
        if isinstance(store, FileStore) and store in _open:
            database, timer = _open.pop(store)
            timer.cancel()
            with closing(database), suppress(sqlite3.Error):  # the log is durable, so a later checkpoint can do the work
                database.execute("PRAGMA wal_checkpoint(TRUNCATE)")


@atexit.register
def _rest_all() -> None:
    with _lock:
        for store in list(_open):
            rest(store)


def _before_fork() -> None:
    _lock.acquire()
    _rest_all()  # SQLite's connections must not cross a fork


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_before_fork, after_in_parent=_lock.release, after_in_child=_lock.release)


def _is_on_event_loop() -> bool:
    try:
        asyncio.get_running_loop()
    except RuntimeError:
        return False
    return True


class Namespace:
    """The part of a store below a name, such as a user's ID. Names cannot contain a slash, so namespaces do not overlap."""

    def __init__(self, store: Store, name: str) -> None:
        self._store, self._prefix = store, name + "/"

    def read(self, key: str) -> str | None:
        return self._store.read(self._prefix + key)

    def write(self, key: str, value: str) -> None:
        self._store.write(self._prefix + key, value)

    def delete(self, key: str) -> None:
        self._store.delete(self._prefix + key)

    def keys(self, prefix: str) -> list[str]:
        return [key.removeprefix(self._prefix) for key in self._store.keys(self._prefix + prefix)]


def delete_all(store: Store, keys: Iterable[str]) -> None:
    """Deletes keys with as few syncs as the store allows."""
    if isinstance(store, Namespace):
        delete_all(store._store, [store._prefix + key for key in keys])
    elif type(store) is FileStore:  # a subclass may have its own `delete`
        for batch in itertools.batched(keys, _PARAMETERS_MAX, strict=False):
            store._execute(f"DELETE FROM store WHERE key IN ({','.join('?' * len(batch))})", *batch)
    else:
        for key in keys:
            store.delete(key)
