import asyncio
import functools
import sqlite3
import stat
import time
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from unittest import mock

import pytest
from conftest import URL, backend, group, set_role, texts

from chatnode import AsyncChatClient, ChatClient, ChatError, FileStore, MemoryStore, RejectedError, SignedOutError, Store, _outbox, _store
from chatnode.models import NewMessage, Problem


def leave_unsent(offline: str, user: ChatClient, store: Store, conv: str, *messages: str) -> None:
    client = ChatClient(offline, "token", user=user.user, store=store)
    for text in messages:
        client.send(conv, text)
    client.close(timeout=0)


def test_file_store(tmp_path: Path) -> None:
    keys = ["ann/a", "Ann/a", "ann/../%_\\", "ann/" + "x" * 500]
    for key in keys:
        FileStore(tmp_path / "new").write(key, f"value of {key}\r\n🍵")
    store = FileStore(tmp_path / "new")
    assert [store.read(key) for key in keys] == [f"value of {key}\r\n🍵" for key in keys]
    assert sorted(store.keys("ann/")) == sorted(set(keys) - {"Ann/a"})
    assert len(store.keys("")) == len(keys)
    store.delete("Ann/a")
    store.delete("missing")
    [file] = (tmp_path / "new").iterdir()
    assert b"value of Ann" not in file.read_bytes()
    assert stat.S_IMODE(file.stat().st_mode) == 0o600


def test_a_store_with_a_rollback_journal_opens(tmp_path: Path) -> None:
    with closing(sqlite3.connect(tmp_path / "chatnode.sqlite", autocommit=True)) as database:
        database.executescript("CREATE TABLE store (key TEXT PRIMARY KEY, value TEXT NOT NULL); INSERT INTO store VALUES ('ann/device', 'py-1')")
    assert FileStore(tmp_path).read("ann/device") == "py-1"


@pytest.mark.parametrize("end", [ChatClient.close, ChatClient.sign_out])
def test_a_burst_opens_the_store_once(ann: ChatClient, conv: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, end: Callable[[ChatClient], None]) -> None:
    store, connect = FileStore(tmp_path), mock.Mock(wraps=sqlite3.connect)
    monkeypatch.setattr(_store, "_OPEN_SECONDS", 3600)
    monkeypatch.setattr(sqlite3, "connect", connect)
    with backend.as_user(str(ann.user), store=store) as client:
        for _ in range(10):
            client.send(conv, "confidential").ack()
        assert connect.call_count == 1
        assert {stat.S_IMODE(file.stat().st_mode) for file in tmp_path.iterdir()} == {0o600}
        end(client)
        [file] = tmp_path.iterdir()
        assert b"confidential" not in file.read_bytes()


def test_a_locked_store_keeps_no_connection_without_its_settings(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    store = FileStore(tmp_path)
    store.write("session", "confidential" * 1000)
    monkeypatch.setattr(sqlite3, "connect", functools.partial(sqlite3.connect, timeout=0))

    async def delete() -> None:
        with closing(sqlite3.connect(tmp_path / "chatnode.sqlite", autocommit=True)) as other:
            other.executescript("PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE")
            with pytest.raises(sqlite3.OperationalError, match="locked"):
                store.delete("session")
        assert store not in _store._open
        store.delete("session")

    asyncio.run(delete())
    _store.rest(store)
    assert b"confidential" not in (tmp_path / "chatnode.sqlite").read_bytes()


def test_a_backlog_leaves_the_store_in_groups_but_before_an_ack(ann: ChatClient, conv: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    store = FileStore(tmp_path)
    execute = mock.Mock(wraps=store._execute)
    monkeypatch.setattr(store, "_execute", execute)
    monkeypatch.setattr(_outbox, "_REMOVAL_DELAY_SECONDS", 3600)

    async def main() -> None:
        async with AsyncChatClient(URL, backend.token(str(ann.user)), user=ann.user, store=store) as client:
            deliveries = [await client.send(conv, "hello") for _ in range(20)]
            await deliveries[9].ack()
            assert len(store.keys(f"{ann.user}/outbox/")) == 10
            await deliveries[-1]._entry.settled.wait()  # without an ack, the end of the backlog removes the others
            assert store.keys(f"{ann.user}/outbox/") == []

    asyncio.run(main())
    assert sum(call.args[0].startswith("DELETE") for call in execute.call_args_list) == 2


def test_a_sent_message_leaves_the_disk_of_an_idle_client(ann: ChatClient, conv: str, tmp_path: Path) -> None:
    with backend.as_user(str(ann.user), store=FileStore(tmp_path)) as client:
        client.send(conv, "confidential").ack()
        while len(list(tmp_path.iterdir())) > 1:
            time.sleep(0.05)
        assert b"confidential" not in (tmp_path / "chatnode.sqlite").read_bytes()


def test_leaving_the_client_sends_its_messages_once(ann: ChatClient, conv: str) -> None:
    for _ in range(2):
        with backend.as_user(str(ann.user)) as script:
            script.send(conv, "built", key="build 7")
    assert texts(conv) == ["built"]


def test_an_unreadable_message_is_kept(ann: ChatClient, conv: str, offline: str, caplog: pytest.LogCaptureFixture) -> None:
    store = MemoryStore()
    leave_unsent(offline, ann, store, conv, "damaged", "intact")
    damaged = min(store.keys(f"{ann.user}/outbox/"))
    store.write(damaged, "{")
    with backend.as_user(str(ann.user), store=store) as restarted:
        restarted.send(conv, "new")
    assert texts(conv) == ["intact", "new"]
    assert store.read(damaged) == "{"
    assert "unreadable" in caplog.text


def test_an_old_message_waits_for_a_decision(ann: ChatClient, conv: str, offline: str, monkeypatch: pytest.MonkeyPatch) -> None:
    store, week_ago = MemoryStore(), time.time() - 7 * 24 * 3600
    with monkeypatch.context() as patch:
        patch.setattr(time, "time", lambda: week_ago)
        leave_unsent(offline, ann, store, conv, "retried", "discarded")
    with backend.as_user(str(ann.user), store=store) as restarted:
        restarted.send(conv, "new").ack()
        retried, discarded = restarted.unsent()
        assert retried.error
        assert retried.error.code == "expired"
        restarted.discard(discarded.id)
        assert restarted.retry(retried.id).id != retried.id
    assert texts(conv) == ["new", "retried"]
    assert store.keys(f"{ann.user}/outbox/") == []


def test_slow_mode_blocks_only_its_conversation(ann: ChatClient, bob: ChatClient, conv: str) -> None:
    ann.request("PATCH", t"/v1/conversations/{conv}", {"slow_ms": 3_600_000})
    bob.send(conv, "first").ack()
    waiting = bob.send(conv, "second")
    bob.send(group(ann, bob), "elsewhere").ack()
    assert [unsent.id for unsent in bob.unsent()] == [waiting.id]
    with pytest.raises(TimeoutError):
        waiting.ack(timeout=0)
    bob.close(timeout=0)
    with pytest.raises(ChatError, match="closed"):
        waiting.ack()


def test_a_rejection_reaches_the_sender(ann: ChatClient, bob: ChatClient, conv: str) -> None:
    set_role(ann, conv, bob, "reader")
    with pytest.raises(RejectedError) as caught:
        bob.send(conv, "hello").ack()
    assert (caught.value.status, caught.value.code) == (403, "forbidden")


def test_a_wrong_key_keeps_the_message(ann: ChatClient, conv: str) -> None:
    store = MemoryStore()
    with ChatClient(URL, "wrong", user=ann.user, store=store) as client, pytest.raises(SignedOutError, match="API key"):
        client.send(conv, "hello").ack()
    backend.as_user(str(ann.user), store=store).close()
    assert texts(conv) == ["hello"]


def test_send_fails_if_the_message_is_not_stored(conv: str, offline: str, monkeypatch: pytest.MonkeyPatch) -> None:
    class FullStore(MemoryStore):
        def write(self, key: str, value: str) -> None:
            if "too much" in value:
                raise OSError("disk full")

    monkeypatch.setattr(_outbox, "MESSAGES_MAX", 1)
    client = ChatClient(offline, "token", user="ann", store=FullStore())
    with pytest.raises(OSError, match="disk full"):
        client.send(conv, "too much")
    for message in (NewMessage(text="\ud800"), NewMessage(data={"n": float("nan")}), NewMessage(data={"o": object()}), NewMessage(mentions="bob")):
        with pytest.raises(ChatError, match="invalid"):
            client.send(conv, message)
    assert client.unsent() == []
    client.send(conv, "fits")
    with pytest.raises(ChatError, match="limit of 1 "):
        client.send(conv, "one too many")
    client.close(timeout=0)


def test_signing_out_reports_that_it_cannot_find_the_data() -> None:
    with ChatClient(URL, "an-expired-token") as client, pytest.raises(ChatError, match="nothing was deleted"):
        client.sign_out()


def test_a_canceled_request_is_not_a_rejection() -> None:
    assert RejectedError(Problem(type="", title="", status=499, code="canceled")).retryable
