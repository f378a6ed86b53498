"""The synchronous classes. They have no rules of their own, and any thread can call them."""

import atexit
import functools
import sys
from collections.abc import Awaitable, Callable, Generator, Sequence
from typing import Any, Concatenate, Self

from ._backend import AsyncBackend
from ._client import AsyncChatClient
from ._credentials import TokenSource
from ._loop import BackgroundLoop, process_loop
from ._outbox import AsyncDelivery
from ._signing import Permission
from ._store import Store
from ._stream import AsyncStream
from ._transport import PATIENCE_SECONDS
from ._view import AsyncView, ViewState
from .models import ChangePage, Conversation, CurrentMessage, Message, NewMessage, SystemMessage


class _Facade[Core]:
    def __init__(self, core: Core, loop: BackgroundLoop) -> None:
        self._core, self._loop = core, loop


def _blocking[Core, **P, T](method: Callable[Concatenate[Core, P], Awaitable[T]]) -> Callable[Concatenate[_Facade[Core], P], T]:
    """Returns a method with the signature and documentation of an asynchronous one, which waits for its result."""

    @functools.wraps(method)
    def wait(self: _Facade[Core], /, *args: P.args, **kwargs: P.kwargs) -> T:
        return self._loop.run(lambda: method(self._core, *args, **kwargs))

    return wait


class Delivery(_Facade[AsyncDelivery]):
    """A message that has entered the outbox."""

    @property
    def id(self) -> str:
        return self._core.id

    ack = _blocking(AsyncDelivery.ack)


class View[T](_Facade[AsyncView[T]]):
    """The conversation list, a timeline or a thread. It reconnects until it is closed, or until the user loses access."""

    @property
    def state(self) -> ViewState[T]:
        return self._loop.call(lambda: self._core.state)

    def __iter__(self) -> Generator[ViewState[T]]:
        """Yields the current state and each later one, until the view ends. A slow reader skips to the latest state."""
        return self._loop.iterate(aiter(self._core))

    def load_older(self) -> None:
        """Adds one page of older items, if there are any."""
        self._loop.run(self._core.load_older)

    def close(self) -> None:
        self._loop.run(self._core.close)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class Stream(_Facade[AsyncStream]):
    """A message that readers see while it is being written. Leaving its `with` block finishes it, even after an exception."""

    @property
    def seq(self) -> int:
        """The message's sequence number, once the server has stored it."""
        return self._core.seq

    @property
    def finished(self) -> bool:
        """True at the start of the block if an earlier attempt with the same key has finished the message."""
        return self._core.finished

    def __enter__(self) -> Self:
        self._loop.run(self._core.__aenter__)
        return self

    write = _blocking(AsyncStream.write)
    __exit__ = _blocking(AsyncStream.__aexit__)


class ChatClient(_Facade[AsyncChatClient]):
    """The client of one user or bot. It has the arguments and methods of `AsyncChatClient`, and starts sending its stored messages at once."""

    def __init__(
        self,
        urls: str | Sequence[str],
        token: TokenSource | None = None,
        *,
        user: str | None = None,
        store: Store | None = None,
        on_user: Callable[[str | None], object] | None = None,
    ) -> None:
        self._start(AsyncChatClient(urls, token, user=user, store=store, on_user=on_user))

    def _start(self, core: AsyncChatClient) -> Self:
        super().__init__(core, process_loop())
        self._loop.run(core.__aenter__)
        atexit.register(self._close_at_exit)
        return self

    def _close_at_exit(self) -> None:
        """Closes the client like the end of a `with` block, which waits for the outbox unless Ctrl-C has ended the program."""
        if not self._loop.is_inherited:
            self._loop.run(lambda: self._core.__aexit__(None, getattr(sys, "last_exc", None), None))

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: object, failure: BaseException | None, traceback: object) -> None:
        atexit.unregister(self._close_at_exit)
        self._loop.run(lambda: self._core.__aexit__(kind, failure, traceback))

    def close(self, timeout: float = PATIENCE_SECONDS) -> None:
        """Ends all views, and waits up to `timeout` seconds for the outbox. Messages that are still unsent stay in the store."""
        atexit.unregister(self._close_at_exit)
        self._loop.run(lambda: self._core.close(timeout))

    @property
    def user(self) -> str | None:
        """The user's ID. It is None while they are signed out, or until the server has named the user of the token."""
        return self._core.user

    def conversations(self) -> View[Conversation]:
        return View(self._loop.call(self._core.conversations), self._loop)

    def timeline(self, conv: str) -> View[Message | SystemMessage]:
        return View(self._loop.call(lambda: self._core.timeline(conv)), self._loop)

    def thread(self, conv: str, seq: int) -> View[Message]:
        return View(self._loop.call(lambda: self._core.thread(conv, seq)), self._loop)

    def messages(self) -> Generator[CurrentMessage]:
        """Yields each new message that others send to the user's conversations; see `AsyncChatClient.messages`."""
        return self._loop.iterate(self._core.messages())

    def send(self, conv: str, message: str | NewMessage, *, key: str | None = None) -> Delivery:
        """Stores a message in the outbox, which sends it; see `AsyncChatClient.send`."""
        return self._delivery(lambda: self._core.send(conv, message, key=key))

    def stream(self, conv: str, message: NewMessage | None = None, *, key: str | None = None) -> Stream:
        """Returns a streamed message to write in a `with` block; see `AsyncChatClient.stream`."""
        return Stream(self._loop.call(lambda: self._core.stream(conv, message, key=key)), self._loop)

    def click(self, message: Message | CurrentMessage, value: str) -> Delivery:
        return self._delivery(lambda: self._core.click(message, value))

    def retry(self, id: str) -> Delivery:
        return self._delivery(lambda: self._core.retry(id))

    def _delivery(self, work: Callable[[], Awaitable[AsyncDelivery]]) -> Delivery:
        return Delivery(self._loop.run(work), self._loop)

    sign_in = _blocking(AsyncChatClient.sign_in)
    sign_out = _blocking(AsyncChatClient.sign_out)
    unsent = _blocking(AsyncChatClient.unsent)
    discard = _blocking(AsyncChatClient.discard)
    edit = _blocking(AsyncChatClient.edit)
    delete = _blocking(AsyncChatClient.delete)
    react = _blocking(AsyncChatClient.react)
    vote = _blocking(AsyncChatClient.vote)
    close_poll = _blocking(AsyncChatClient.close_poll)
    mark_read = _blocking(AsyncChatClient.mark_read)
    mark_thread_read = _blocking(AsyncChatClient.mark_thread_read)
    typing = _blocking(AsyncChatClient.typing)
    presence = _blocking(AsyncChatClient.presence)
    upload = _blocking(AsyncChatClient.upload)
    download = _blocking(AsyncChatClient.download)
    register_push = _blocking(AsyncChatClient.register_push)
    unregister_push = _blocking(AsyncChatClient.unregister_push)
    create_conversation = _blocking(AsyncChatClient.create_conversation)
    direct = _blocking(AsyncChatClient.direct)
    request = _blocking(AsyncChatClient.request)


class Backend(_Facade[AsyncBackend]):
    """The server-side client, with the arguments and methods of `AsyncBackend`. It can be created before a web server forks its workers."""

    def __init__(
        self,
        urls: str | Sequence[str],
        *,
        secret: str | bytes | None = None,
        token: str | Callable[[], str] | None = None,
        user: str = "app",
        audience: str | None = None,
    ) -> None:
        self._core = AsyncBackend(urls, secret=secret, token=token, user=user, audience=audience)

    @property
    def _loop(self) -> BackgroundLoop:  # type: ignore[override]
        return process_loop()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: Any) -> None:
        self.close()

    def token(self, user: str, *, ttl: int = 3600, can: Sequence[Permission] | None = None, confined: bool = False, device: str | None = None) -> str:
        """Signs a token for a user; see `AsyncBackend.token`."""
        return self._core.token(user, ttl=ttl, can=can, confined=confined, device=device)

    def as_user(self, user: str, *, store: Store | None = None) -> ChatClient:
        """Returns a new client to which the user's own permissions apply."""
        return ChatClient.__new__(ChatClient)._start(self._core.as_user(user, store=store))

    def as_app(self, user: str | None = None, *, store: Store | None = None) -> ChatClient:
        """Returns a new client with the application role. Its messages come from `user`, or from the application's own user."""
        return ChatClient.__new__(ChatClient)._start(self._core.as_app(user, store=store))

    def changes(
        self, cursor: str | None = None, *, types: Sequence[str] | None = None, current: bool = False, slots: str | None = None, limit: int | None = None
    ) -> Generator[ChangePage]:
        """Yields the pages of the change stream; see `AsyncBackend.changes`."""
        return self._loop.iterate(self._core.changes(cursor, types=types, current=current, slots=slots, limit=limit))

    request = _blocking(AsyncBackend.request)
    close = _blocking(AsyncBackend.close)
