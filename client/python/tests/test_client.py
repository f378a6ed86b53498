import asyncio
import base64
import hmac
import queue
import time
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler
from pathlib import Path

import pytest
from conftest import URL, Serve, backend, fresh, set_role, until

from chatnode import AsyncBackend, AsyncChatClient, ChatClient, ChatError, MemoryStore, RejectedError, SignedOutError
from chatnode.models import Attachment, Message, NewMessage, NewPoll, PushSubscription

PASSWORD = "correct horse"


def register() -> str:
    user = fresh("dana")
    backend.request("POST", "/v1/admin/users", {"user": user, "password": PASSWORD})
    return user


@pytest.mark.parametrize("urls", [[], "", "ann:hidden@127.0.0.1", "ws://127.0.0.1", "http://", "http://127.0.0.1:99999", "http://ann:hidden@127.0.0.1"])
def test_bad_urls(urls: str | list[str]) -> None:
    with pytest.raises(ChatError, match=r"such as|must look like") as caught:
        ChatClient(urls, "token")
    assert "hidden" not in str(caught.value)


@pytest.mark.parametrize("token", ["", "Bearer hidden", "hidden\nline", "hidden\u00e9"])
def test_bad_tokens(token: str) -> None:
    with pytest.raises(ChatError, match="printable") as caught:
        ChatClient(URL, token)
    assert "hidden" not in str(caught.value)


@pytest.mark.parametrize(("status", "content_type"), [(200, "text/html"), (302, "text/html"), (401, "text/html"), (404, "application/json")])
def test_a_portal_is_skipped(ann: ChatClient, conv: str, serve: Serve, status: int, content_type: str, tmp_path: Path) -> None:
    redirected: list[BaseHTTPRequestHandler] = []
    elsewhere = serve(redirected.append)

    def portal(request: BaseHTTPRequestHandler) -> None:
        request.send_response(status)
        request.send_header("Content-Type", content_type)
        request.send_header("Location", elsewhere)
        request.end_headers()
        request.wfile.write(b"{}" if "json" in content_type else b"<h1>Sign in to the network</h1>")

    with ChatClient([serve(portal), URL + "/v1/"], backend.token(str(ann.user))) as client:
        assert client.send(conv, "hello").ack().seq == 2
    assert redirected == []


def test_cancellation_closes_the_connection(serve: Serve) -> None:
    events = queue.Queue[bytes]()

    def silent(request: BaseHTTPRequestHandler) -> None:
        events.put(b"connected")
        events.put(request.rfile.read())  # returns when the client closes the connection

    async def main() -> None:
        async with AsyncBackend(serve(silent), token="token") as client:
            call = asyncio.create_task(client.request("GET", "/v1/me"))
            await asyncio.to_thread(events.get)
            call.cancel()
            assert await asyncio.to_thread(events.get) == b""

    asyncio.run(main())


def test_files(ann: ChatClient, bob: ChatClient, conv: str, tmp_path: Path) -> None:
    content, copy = bytes(range(256)) * 4000, tmp_path / "copy"
    attachment = ann.upload(conv, content, "чай.csv")
    with pytest.raises(RejectedError):
        bob.download(conv, attachment, copy)
    assert list(tmp_path.iterdir()) == []
    ann.send(conv, NewMessage(attachments=[attachment])).ack()
    bob.download(conv, attachment, copy)
    assert copy.read_bytes() == content
    with pytest.raises(ChatError, match="outside chatnode"):
        bob.download(conv, Attachment(name="pot.png", url="http://127.0.0.1/pot.png"), copy)
    with pytest.raises(FileNotFoundError):
        ann.upload(conv, tmp_path / "missing")


def test_the_calls_that_the_conformance_suite_omits(ann: ChatClient, bob: ChatClient, conv: str) -> None:
    assert ann.direct(str(bob.user)) == bob.direct(str(ann.user))
    poll = ann.send(conv, NewMessage(text="When?", poll=NewPoll(options=["Now", "Later"]))).ack()
    reply = bob.send(conv, NewMessage(text="Soon", target=poll.seq, only="thread")).ack()
    follow = t"/v1/conversations/{conv}/messages/{poll.seq}/follow"
    assert ann.request("GET", follow)["unread_from"] == reply.seq
    ann.mark_thread_read(conv, poll.seq, reply.seq)
    assert "unread_from" not in ann.request("GET", follow)
    ann.close_poll(conv, poll.seq)
    with bob.thread(conv, poll.seq) as view:
        root = until(view, lambda state: state.items).items[0]
    with pytest.raises(RejectedError) as caught:
        bob.vote(root, 1)
    assert caught.value.reason == "poll_closed"
    with pytest.raises(ChatError, match="option -1"):
        bob.vote(root, -1)


def test_unregister_push(serve: Serve) -> None:
    user = fresh("bot")
    with ChatClient(URL, backend.token(user, device="pager")) as client:
        client.register_push(PushSubscription(kind="hook", endpoint=serve(lambda _: None).replace("http", "https"), secret="s" * 16))
        assert client.request("GET", "/v1/devices/pager/push")["kind"] == "hook"
        client.unregister_push()
        assert "kind" not in client.request("GET", "/v1/devices/pager/push")


def test_a_view_ends_with_its_access(ann: ChatClient, bob: ChatClient, conv: str) -> None:
    with bob.timeline(conv) as view:
        until(view, lambda state: state.items)
        set_role(ann, conv, bob, "none")
        *_, last = view
    assert last.error
    assert (last.error.code, last.items) == ("not_found", ())


def test_many_views_starve_nothing_and_show_a_message_once(ann: ChatClient, conv: str) -> None:
    async def main() -> None:
        async with AsyncChatClient(URL, backend.token(str(ann.user))) as client:
            views = [client.timeline(conv) for _ in range(110)]  # more than the default size of aiohttp's pool
            for view in views:
                async for state in view:
                    if state.connected:
                        break
            await client.send(conv, "once")
            async for state in views[-1]:
                arrived = [item for item in state.items if isinstance(item, Message)]
                assert len(arrived) + len(state.unsent) == 1
                if arrived:
                    break
        assert asyncio.all_tasks() == {asyncio.current_task()}

    asyncio.run(main())


def test_concurrent_calls_share_each_renewal() -> None:
    def offline() -> str:
        raise OSError("no network")

    attempts: list[Callable[[], str]] = [offline, lambda: "expired", lambda: backend.token("bob"), lambda: backend.token("ann")]

    async def provider() -> str:
        return attempts.pop(0)()

    async def main() -> None:
        async with AsyncChatClient(URL, provider, user="ann") as client:
            responses = await asyncio.gather(*(client.request("GET", "/v1/me") for _ in range(2)))
        assert [me["user"] for me in responses] == ["ann", "ann"]

    asyncio.run(main())


def test_the_token_of_another_user_is_refused() -> None:
    with ChatClient(URL, backend.token("bob"), user="ann") as client, pytest.raises(SignedOutError, match="belongs to bob"):
        client.request("GET", "/v1/feed")


def test_two_factor_sign_in() -> None:
    user = register()
    with ChatClient(URL) as client:
        client.sign_in(user, PASSWORD)
        challenge = client.request("POST", "/v1/two-factor/challenge", {"setup": "totp"})
        digest = hmac.digest(base64.b32decode(challenge["totp"]["secret"]), (int(time.time()) // 30).to_bytes(8), "sha1")
        code = (int.from_bytes(digest[digest[-1] & 15 :][:4]) & 0x7FFFFFFF) % 1_000_000
        added = client.request("POST", "/v1/two-factor/factors", {"challenge": challenge["challenge"], "code": f"{code:06}"})
        client.sign_out()
        with pytest.raises(RejectedError) as caught:
            client.sign_in(user, PASSWORD)
        assert caught.value.reason == "second_factor_required"
        client.sign_in(user, PASSWORD, added["recovery_codes"][0])
        assert client.user == user


def test_a_revoked_session_keeps_its_outbox(ann: ChatClient) -> None:
    user, users = register(), queue.Queue[str | None]()
    with ChatClient(URL, store=MemoryStore(), on_user=users.put) as client:
        with pytest.raises(SignedOutError):
            client.conversations()
        client.sign_in(user, PASSWORD)
        conv = client.direct(str(ann.user))
        client.request("POST", "/v1/logout")
        with client.timeline(conv) as view:
            delivery = client.send(conv, "later")
            assert until(view, lambda state: state.error).error is not None
        with pytest.raises(SignedOutError):
            delivery.ack()
        client.sign_in(user, PASSWORD)
        with ann.timeline(conv) as view:
            until(view, lambda state: any(isinstance(item, Message) and item.id == delivery.id for item in state.items))
    assert [users.get() for _ in range(3)] == [user, None, user]
