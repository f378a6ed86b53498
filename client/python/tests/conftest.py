"""The tests need a node with open registration. TestPythonOwnTests in test/e2e/sdks starts one, and sets these variables."""

import os
import secrets
import threading
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest

from chatnode import Backend, ChatClient, View, ViewState
from chatnode.models import MemberChange, NewConversation

URL, SECRET = os.environ["CHATNODE_URL"], os.environ["CHATNODE_AUTH_SECRET"]
backend = Backend(URL, secret=SECRET)

type Serve = Callable[[Callable[[BaseHTTPRequestHandler], None]], str]


def fresh(name: str) -> str:
    return f"{name}-{secrets.token_hex(6)}"


def group(owner: ChatClient, *members: ChatClient) -> str:
    """Creates a group conversation whose later members can read its whole history."""
    changes = [MemberChange(user=str(member.user), role="writer") for member in members]
    return owner.create_conversation(NewConversation(kind="group", conv=fresh("tea"), policy="all", members=changes)).conv


def set_role(owner: ChatClient, conv: str, member: ChatClient, role: str) -> None:
    owner.request("POST", t"/v1/conversations/{conv}/members", {"changes": [{"user": member.user, "role": role}]})


def texts(conv: str) -> list[str]:
    page = backend.request("GET", t"/v1/conversations/{conv}/entries", query={"after": 0, "limit": 200, "current": True})
    return [message["text"] for message in page["messages"]]


def until[T](view: View[T], condition: Callable[[ViewState[T]], object]) -> ViewState[T]:
    return next(state for state in view if condition(state))


@pytest.fixture
def ann() -> Iterator[ChatClient]:
    with backend.as_user(fresh("ann")) as client:
        yield client


@pytest.fixture
def bob() -> Iterator[ChatClient]:
    with backend.as_user(fresh("bob")) as client:
        yield client


@pytest.fixture
def conv(ann: ChatClient, bob: ChatClient) -> str:
    return group(ann, bob)


@pytest.fixture
def serve() -> Iterator[Serve]:
    """Starts servers that stand in for a proxy or a captive portal."""
    with ExitStack() as stack:

        def start(handle: Callable[[BaseHTTPRequestHandler], None]) -> str:
            handler = type("Handler", (BaseHTTPRequestHandler,), {"do_GET": handle, "do_POST": handle, "log_message": lambda *_: None})
            server = stack.enter_context(ThreadingHTTPServer(("127.0.0.1", 0), handler))
            threading.Thread(target=server.serve_forever, args=[0.01]).start()
            stack.callback(server.shutdown)
            return f"http://127.0.0.1:{server.server_port}"

        yield start


@pytest.fixture
def offline(serve: Serve) -> str:
    """A URL that closes each connection without a response."""
    return serve(lambda _: None)
