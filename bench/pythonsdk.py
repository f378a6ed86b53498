"""Compares the Python SDK with http.client on a temporary node, in alternating turns, and prints the medians.

    make build && PYTHONPATH=client/python/src python3 bench/pythonsdk.py [MESSAGES [TURNS]]

MESSAGES is the size of a turn (default 500), and TURNS their number (default 5). It needs the packages of scripts/requirements.txt.
"""

import asyncio
import http.client
import itertools
import json
import statistics
import subprocess
import sys
import tempfile
import time
import uuid
from collections.abc import Callable
from pathlib import Path
from typing import Any

from chatnode import AsyncChatClient, Backend, ChatClient, FileStore, MemoryStore, Store

MESSAGES = int(sys.argv[1]) if len(sys.argv) > 1 else 500
TURNS = int(sys.argv[2]) if len(sys.argv) > 2 else 5
CONVERSATIONS = [f"c{number}" for number in range(20)]

type Work = Callable[[], object]


class Raw:
    def __init__(self, address: str, token: str) -> None:
        self._connection, self._headers = http.client.HTTPConnection(address), {"Authorization": "Bearer " + token}

    def request(self, method: str, path: str, body: str | None = None) -> Any:
        self._connection.request(method, path, body, {**self._headers, "Idempotency-Key": str(uuid.uuid4())})
        return json.load(self._connection.getresponse())

    def send(self, conv: str = "c0") -> None:
        for _ in range(MESSAGES):
            assert self.request("POST", f"/v1/conversations/{conv}/messages", json.dumps({"text": "hello"}))["seq"]

    def read(self, conv: str) -> None:
        for after in range(0, MESSAGES, 200):
            assert self.request("GET", f"/v1/conversations/{conv}/entries?after={after}&limit=200&current=true")["messages"]


def cost(work: Work) -> tuple[float, float]:
    """Returns messages per second, and this process's CPU time per message in ms."""
    start, cpu = time.perf_counter(), time.process_time()
    work()
    return MESSAGES / (time.perf_counter() - start), (time.process_time() - cpu) * 1000 / MESSAGES


def compare(name: str, raw: Work, sdk: Work, prepare: Work = lambda: None) -> None:
    turns = []
    for _ in range(TURNS):
        prepare()
        (raw_rate, raw_cpu), (rate, cpu) = cost(raw), cost(sdk)
        turns.append((raw_rate, raw_cpu, rate, cpu, rate / raw_rate))
    print("{:30} {:8.0f} {:7.3f} {:8.0f} {:7.3f} {:6.2f}".format(name, *map(statistics.median, zip(*turns, strict=True))), flush=True)


def send(chat: ChatClient, conversations: list[str]) -> None:
    deliveries = [chat.send(conv, "hello") for conv in itertools.islice(itertools.cycle(conversations), MESSAGES)]
    for delivery in deliveries[-len(conversations) :]:
        delivery.ack()


def sending(address: str, backend: Backend, directory: Path) -> None:
    token, path = backend.token("ann"), "/v1/conversations/c0/messages"
    raw = Raw(address, token).send

    async def send_async() -> None:
        async with AsyncChatClient(address, token) as client:  # waits for the outbox
            for _ in range(MESSAGES):
                await client.send("c0", "hello")

    with ChatClient(address, token) as chat, ChatClient(address, token, store=FileStore(directory / "sender")) as stored:
        compare("send", raw, lambda: send(chat, ["c0"]))
        compare("send, waiting for each ack", raw, lambda: [chat.send("c0", "hello").ack() for _ in range(MESSAGES)])
        compare("send, 20 conversations", raw, lambda: send(chat, CONVERSATIONS))
        compare("send, FileStore", raw, lambda: send(stored, ["c0"]))
    compare("send, asyncio", raw, lambda: asyncio.run(send_async()))
    compare("send, Backend.request", raw, lambda: [backend.request("POST", path, {"text": "hello"}, user="ann") for _ in range(MESSAGES)])


def reading(name: str, address: str, backend: Backend, store: Store) -> None:
    bot = uuid.uuid4().hex
    with backend.as_user("ann") as ann, backend.as_user(bot, store=store) as chat:
        conv, raw, messages = ann.direct(bot), Raw(address, backend.token(bot)), chat.messages()
        store.write(f"{bot}/inbox/started", "true")  # otherwise the loop would begin at the present
        compare(name, lambda: raw.read(conv), lambda: list(itertools.islice(messages, MESSAGES)), prepare=lambda: send(ann, [conv]))


def main(directory: Path) -> None:
    command = ["bin/chatnode", "dev", "--data-dir", str(directory / "data"), "--listen-client", "127.0.0.1:0", "--listen-peer", "127.0.0.1:0"]
    with subprocess.Popen(command, env={"HOME": str(directory)}, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as node:
        try:
            ready = next(line for line in node.stdout or [] if line.startswith("ready client="))
            address = ready.split()[1].removeprefix("client=").removeprefix("http://")
            backend = Backend(address, secret=(directory / "data/auth.secret").read_text())
            for conv in CONVERSATIONS:
                backend.request("POST", "/v1/conversations", {"conv": conv, "kind": "group"}, user="ann")
            print(f"{'':30} {'raw/s':>8} {'CPU ms':>7} {'SDK/s':>8} {'CPU ms':>7} {'ratio':>6}")
            sending(address, backend, directory)
            reading("read a backlog", address, backend, MemoryStore())
            reading("read a backlog, FileStore", address, backend, FileStore(directory / "reader"))
        finally:
            node.kill()


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as temporary:
        main(Path(temporary))
