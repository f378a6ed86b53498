"""Where a client keeps what must survive a restart: its session, device ID, outbox and the positions of `messages`."""

import os
import sqlite3
from contextlib import closing
from pathlib import Path
from typing import Protocol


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
        self._execute("CREATE TABLE IF NOT EXISTS store (key TEXT PRIMARY KEY, value TEXT NOT NULL)")

    def read(self, key: str) -> str | None:
        return next(iter(self._execute("SELECT value FROM store WHERE key = ?", key)), None)

    def write(self, key: str, value: str) -> None:
        self._execute("REPLACE INTO store VALUES (?, ?)", key, value)

    def delete(self, key: str) -> None:
        self._execute("DELETE FROM store WHERE key = ?", key)

    def keys(self, prefix: str) -> list[str]:
        return self._execute("SELECT key FROM store WHERE instr(key, ?) = 1", prefix)

    def _execute(self, statement: str, *values: str) -> list[str]:
        # With a connection per statement, the store works in any thread and needs no closing.
        with closing(sqlite3.connect(self._path, autocommit=True)) as database:
            database.execute("PRAGMA secure_delete = ON")  # sent messages and ended sessions must leave the file
            return [row[0] for row in database.execute(statement, values)]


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
