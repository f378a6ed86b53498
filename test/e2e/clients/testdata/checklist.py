"""Sends each line of standard input to a conversation, and prints the conversation's messages.

The comments refer to the numbered rules of the client checklist in docs/reference/websocket-api.md.
"""

import argparse
import asyncio
import json
import random
import secrets
import sys
import threading
import time
import uuid
from dataclasses import dataclass
from typing import Any

from websockets.asyncio.client import ClientConnection, connect
from websockets.exceptions import WebSocketException
from websockets.typing import Subprotocol

type Frame = dict[str, Any]

# The codes that docs/reference/errors.md marks as not retryable.
PERMANENT = set(
    """invalid unauthenticated too_large invalid_utf8 unknown_type unsupported_version forbidden not_found exists conflict expired
    member_limit last_owner already_member not_member fixed_members replaced wrong_cluster bad_join_token corrupt stale_login""".split()
)


class ChatError(Exception):
    """An `error`, `bye` or `unsubscribed` frame."""

    def __init__(self, frame: Frame) -> None:
        self.code: str = frame.get("code", "unavailable")
        self.retry_after: float = frame.get("retry_after_ms", 0) / 1000
        self.permanent = self.code in PERMANENT
        super().__init__(f"{self.code}: {frame.get('message', frame['type'])}")


def backoff(failures: int, at_least: float) -> float:
    return max(at_least, random.uniform(0, min(20, 0.5 * 2 ** min(failures, 6))))  # rule 7


def encode(value: Frame | str) -> str:
    return json.dumps(value, ensure_ascii=False)


def log(text: str) -> None:
    print(text, file=sys.stderr, flush=True)


class Connection:
    """One WebSocket connection. It matches responses to requests, and estimates the server's time."""

    def __init__(self, socket: ClientConnection) -> None:
        self.socket = socket
        self.ref = 0
        self.pending: dict[int, asyncio.Future[Frame]] = {}
        self.pushed: asyncio.Queue[Frame] = asyncio.Queue()  # the frames of the current subscription
        self.welcome: Frame = {}
        self.clock_offset_ms = 0.0
        self.failover_delay = 0.0

    def now_ms(self) -> int:
        return int(time.monotonic() * 1000 + self.clock_offset_ms)

    def new_id(self) -> str:
        """Returns a version 7 UUID with the server's time (rule 15)."""
        return str(uuid.UUID(int=self.now_ms() << 80 | 7 << 76 | secrets.randbits(12) << 64 | 2 << 62 | secrets.randbits(62)))

    async def start(self, frame: Frame) -> asyncio.Future[Frame]:
        """Sends a request, and returns its future response."""
        self.ref += 1
        response = self.pending[self.ref] = asyncio.get_running_loop().create_future()
        await self.socket.send(encode({**frame, "ref": self.ref}))
        return response

    async def finish(self, response: asyncio.Future[Frame], timeout: float = 60) -> Frame:
        async with asyncio.timeout(timeout):  # rule 5
            frame = await response
        if frame["type"] == "error":
            raise ChatError(frame)
        return frame

    async def request(self, frame: Frame) -> Frame:
        """Retries a request after temporary errors (rule 13)."""
        failures = 0
        while True:
            try:
                return await self.finish(await self.start(frame))
            except ChatError as error:
                if error.permanent or (error.code == "behind" and failures >= 20):
                    raise
                await asyncio.sleep(backoff(failures, error.retry_after))
                failures += 1

    async def read(self, keepalive: float) -> None:
        while True:
            try:
                async with asyncio.timeout(keepalive):
                    data = await self.socket.recv()
            except TimeoutError:  # rule 4
                async with asyncio.timeout(keepalive / 2):
                    await self.socket.send(encode({"type": "ping"}))
                    data = await self.socket.recv()
            parsed = json.loads(data)
            for frame in parsed if isinstance(parsed, list) else [parsed]:  # rule 2
                self.dispatch(frame)

    def dispatch(self, frame: Frame) -> None:
        kind = frame["type"]
        if kind == "bye" or (kind == "error" and not self.welcome):
            raise ChatError(frame)
        if kind in ("welcome", "pong"):
            self.clock_offset_ms = frame["time"] - time.monotonic() * 1000
            self.failover_delay = frame.get("return_ms", 0) / 1000
        if kind == "welcome":
            self.welcome = frame
        if kind == "subscribed":
            self.pushed = asyncio.Queue()  # rule 22
        response = self.pending.pop(frame.get("ref", 0), None)
        if response and not response.done():
            response.set_result(frame)
        elif kind in ("entries", "unsubscribed"):
            self.pushed.put_nowait(frame)


@dataclass
class Message:
    id: str
    text: str


class Client:
    """The state that outlives a connection."""

    def __init__(self, urls: list[str], conv: str, token_command: str, keepalive: float) -> None:
        self.urls, self.conv, self.token_command, self.keepalive = urls, conv, token_command, keepalive
        self.device = secrets.token_hex(8)  # rule 1
        self.input: asyncio.Queue[str] = asyncio.Queue(1000)
        self.outbox: list[Message] = []  # messages that have an ID, but no ack yet
        self.connection: Connection | None = None
        self.user = self.cluster = ""
        self.last_seq = self.last_time = 0

    async def run(self) -> None:
        """Reconnects until a permanent error occurs."""
        node = failures = rejections = 0
        stay_until = 0.0
        while True:
            began, self.connection = time.monotonic(), None
            try:
                await self.serve(self.urls[node % len(self.urls)])
            except (ChatError, WebSocketException, OSError) as error:
                log(f"disconnected: {error!r}")
                retry_same_node = False
                if self.connection and self.connection.welcome:
                    rejections = 0
                    if time.monotonic() - began > 20:
                        failures = 0
                    retry_same_node = failures == 0  # rule 6
                    stay_until = time.monotonic() + self.connection.failover_delay if retry_same_node else 0
                retry_after = 0.0
                if isinstance(error, ChatError):
                    rejections += error.code == "unauthenticated"
                    if rejections > 1 or (error.permanent and error.code != "unauthenticated"):  # rules 8 and 10
                        raise
                    retry_same_node, stay_until, retry_after = False, 0, error.retry_after
                sending = bool(self.outbox) or not self.input.empty()
                if not retry_same_node:
                    if sending or time.monotonic() >= stay_until:
                        node += 1
                    await asyncio.sleep(backoff(min(failures, 2) if sending else failures, retry_after))
                failures += 1

    async def serve(self, url: str) -> None:
        token = await self.token()
        socket = await connect(url, subprotocols=[Subprotocol("chatnode.v1.json")], max_size=7 << 20, open_timeout=10, ping_interval=None)
        connection = self.connection = Connection(socket)
        tasks = [asyncio.create_task(connection.read(self.keepalive)), asyncio.create_task(self.talk(connection, token))]
        try:
            await first_failure(tasks)
        finally:
            socket.transport.abort()  # a closing handshake would wait for a dead peer

    async def talk(self, connection: Connection, token: str) -> None:
        welcome = await connection.finish(await connection.start({"type": "hello", "token": token, "device": self.device}), 10)
        if self.user not in ("", welcome["user"]):  # rule 11
            raise ChatError({"type": "error", "code": "forbidden", "message": f"the token belongs to {welcome['user']}, not to {self.user}"})
        self.user = welcome["user"]
        await first_failure([asyncio.create_task(job(connection)) for job in (self.renew_token, self.send_messages, self.receive_entries)])

    async def token(self) -> str:
        process = await asyncio.create_subprocess_shell(self.token_command, stdin=asyncio.subprocess.DEVNULL, stdout=asyncio.subprocess.PIPE)
        async with asyncio.timeout(10):
            output, _ = await process.communicate()
        if process.returncode:
            raise OSError(f"the token command exited with status {process.returncode}")
        return output.decode().strip()

    async def renew_token(self, connection: Connection) -> None:
        """Rule 9."""
        while True:
            left = (connection.welcome["expires"] - connection.now_ms()) / 1000
            await asyncio.sleep(max(left - 60, left / 2, 1))
            try:
                await connection.request({"type": "hello", "token": await self.token()})
            except (ChatError, OSError) as error:
                log(f"cannot renew the token: {error!r}")

    async def send_messages(self, connection: Connection) -> None:
        limits, failures = connection.welcome["limits"], 0
        while True:
            while not self.outbox or (len(self.outbox) < limits["unacked"] and not self.input.empty()):  # rule 17
                text = await self.input.get()
                if len(encode({"text": text}).encode()) > limits["frame_bytes"] - 1024:  # rule 3; the other fields need less than 1 KiB
                    log("not sent: too_large: the message does not fit in a frame")
                else:
                    self.outbox.append(Message(connection.new_id(), text))
            batch, after = [], None
            for message in self.outbox:  # rules 16 and 18
                frame = {"type": "send", "conv": self.conv, "id": message.id, "after": after, "text": message.text}
                batch.append((message, await connection.start(frame)))
                after = message.id
            pause = 0.0
            for message, response in batch:  # rule 19
                try:
                    await connection.finish(response)
                    failures = 0
                except ChatError as error:
                    if not error.permanent:
                        pause = pause or backoff(failures, error.retry_after)
                        continue
                    log(f"not sent: {error}")  # rule 20
                self.outbox.remove(message)
            failures += pause > 0
            await asyncio.sleep(pause)

    async def receive_entries(self, connection: Connection) -> None:
        if self.cluster != connection.welcome["cluster"] and self.last_seq:
            await self.rewind(connection)
        self.cluster = connection.welcome["cluster"]
        while True:
            try:
                await connection.request({"type": "subscribe", "conv": self.conv, "from": self.last_seq + 1})  # rule 21
                await self.follow(connection)
            except ChatError as error:  # rule 24
                if error.code == "not_found" and self.last_seq:
                    await self.read_rest(connection)
                if error.permanent or error.code == "behind":
                    raise
                await asyncio.sleep(backoff(1, error.retry_after))

    async def follow(self, connection: Connection) -> None:
        """Delivers a subscription's entries, and returns at a gap (rule 23)."""
        first = True
        while True:
            frame = await connection.pushed.get()
            if frame["type"] == "unsubscribed":
                raise ChatError(frame)
            for entry in frame["entries"]:
                if entry["seq"] > self.last_seq + 1 and not first:
                    return
                if entry["seq"] > self.last_seq:
                    first = False
                    self.deliver(entry)

    async def read_rest(self, connection: Connection) -> None:
        page: Frame = {"more": True}
        while page.get("more"):
            page = await connection.request({"type": "history", "conv": self.conv, "after": self.last_seq})
            for entry in page["entries"]:
                self.deliver(entry)

    async def rewind(self, connection: Connection) -> None:
        """Moves back to the last entry that survived a restore (rule 27)."""
        before, common = self.last_seq + 1, None
        while common is None:
            entries = (await connection.request({"type": "history", "conv": self.conv, "before": before}))["entries"]
            if entries:
                before, common = entries[0]["seq"], next((e for e in reversed(entries) if e["time"] <= self.last_time), None)
            else:
                common = {"seq": 0, "time": 0}
        if common["seq"] < self.last_seq:
            log(f"the server was restored from a backup, and lost the entries after {common['seq']}")
        self.last_seq, self.last_time = common["seq"], common["time"]

    def deliver(self, entry: Frame) -> None:
        if entry["type"] == "message":  # JSON escapes the control characters in other users' text
            print(entry["seq"], entry["sender"], encode(entry.get("text", "")), flush=True)
        self.last_seq, self.last_time = entry["seq"], entry["time"]


async def first_failure(tasks: list[asyncio.Task[None]]) -> None:
    """Waits until one of the tasks fails, cancels the others, and raises its exception."""
    try:
        await asyncio.gather(*tasks)
    finally:
        for task in tasks:
            task.cancel()


async def main() -> None:
    parser = argparse.ArgumentParser(description="Send lines to a chatnode conversation, and print its messages.")
    parser.add_argument("conv", help="ID of the conversation")
    parser.add_argument("urls", nargs="+", metavar="url", help="WebSocket URL of a node, such as ws://127.0.0.1:7400/v1/ws")
    parser.add_argument("--token-command", required=True, help="shell command that prints a new token")
    parser.add_argument("--keepalive", type=float, default=10, help="seconds of silence before a ping (default: 10)")
    args = parser.parse_args()
    client, loop = Client(args.urls, args.conv, args.token_command, args.keepalive), asyncio.get_running_loop()

    def read_input() -> None:
        for line in open(0, encoding="utf-8", errors="replace"):
            asyncio.run_coroutine_threadsafe(client.input.put(line.rstrip("\n")), loop).result()

    threading.Thread(target=read_input, daemon=True).start()
    await client.run()


if __name__ == "__main__":
    try:
        asyncio.run(main())
    except ChatError as error:
        sys.exit(f"stopped: {error}")
    except KeyboardInterrupt:
        pass
