"""Owns what belongs to the current user of a client: the credentials, the outbox and the open views."""

import asyncio
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from ._credentials import SESSION_KEY, Credentials, Session, TokenCredentials, TokenSource
from ._errors import ChatError, SignedOutError
from ._outbox import Outbox, UnsentMessage
from ._store import Namespace, Store, delete_all, rest
from ._transport import FOREVER, Call, Transport, any_body, json_of, log
from ._view import AsyncView
from ._wire import encode
from .models import Ack, Grant, Me

_SIGN_OUT_SECONDS = 5


class Account:
    """The outbox exists while the user is known and their credentials have not ended. All views end with the credentials."""

    def __init__(self, transport: Transport, store: Store, token: TokenSource | None, user: str, on_user: Callable[[str | None], object] | None) -> None:
        self._transport, self._store, self._on_user = transport, store, on_user
        self._credentials: Credentials | None = None
        if token is not None:
            self._credentials = TokenCredentials(transport, store, user, self._credentials_changed, token)
        elif grant := Session.stored_grant(store):
            self._credentials = Session(transport, store, self._credentials_changed, grant)
        self._outbox: Outbox | None = None
        self._views: set[AsyncView[Any]] = set()
        self._tasks: set[asyncio.Task[None]] = set()  # background work for which `close` waits
        self._loop: asyncio.AbstractEventLoop | None = None
        self._closed = False

    @property
    def user(self) -> str | None:
        return (self._credentials.user or None) if self._credentials and not self._credentials.ended else None

    def start(self) -> None:
        """Resumes sending the stored messages. Every use of the client calls it, because the constructor may run outside an event loop."""
        loop = asyncio.get_running_loop()
        if self._closed:
            raise ChatError("canceled", "the client is closed")
        if self._loop is None:
            if self._credentials and self._credentials.user:
                self._open_outbox(self._credentials)
            elif self._credentials:
                self._own(asyncio.create_task(self._identify_eventually(self._credentials)))
            self._loop = loop
        if self._loop is not loop:
            raise ChatError("invalid", "an AsyncChatClient works in only one event loop; create another, or use ChatClient")

    def credentials(self) -> Credentials:
        self.start()
        if self._credentials is None:
            raise SignedOutError("pass a token to the client, or call sign_in")
        return self._credentials

    async def identified(self) -> Credentials:
        """Returns valid credentials whose user is known. Only a token without a user ID needs the network for that."""
        credentials = self.credentials()
        if not credentials.user:
            await credentials.send(Call("GET", "/v1/me"), json_of(Me))
        credentials.check()
        return credentials

    async def outbox(self) -> Outbox:
        return self._open_outbox(await self.identified())

    def unsent(self) -> list[UnsentMessage]:
        return self._outbox.unsent() if self._outbox else []

    def store_of(self, credentials: Credentials, part: str) -> Store:
        return Namespace(Namespace(self._store, credentials.user), part)

    def open_view(self, conv: str | None, thread: int | None) -> AsyncView[Any]:
        view = AsyncView[Any](self.credentials(), self.unsent, self._views.discard, conv, thread)
        self._views.add(view)
        self._own(view._task)
        return view

    async def sign_in(self, login: dict[str, object]) -> None:
        self.start()
        if isinstance(self._credentials, TokenCredentials):
            raise ChatError("invalid", "this client has a token; create one without a token to sign in with a password")
        grant = await self._transport.send(Call("POST", "/v1/login", login), json_of(Grant))
        self.start()  # it may have been closed meanwhile
        self._store.write(SESSION_KEY, encode(grant))
        previous = self._credentials
        if previous:
            previous.end(SignedOutError("another session has replaced this one"))
        self._credentials = Session(self._transport, self._store, self._credentials_changed, grant)
        self._credentials_changed(self._credentials)
        if isinstance(previous, Session):
            await self._revoke(previous)

    async def sign_out(self) -> None:
        self.start()
        credentials = self._credentials
        if credentials is None:
            return
        if isinstance(credentials, TokenCredentials):  # a token cannot be revoked, but its device's notifications can be stopped
            with suppress(ChatError, TimeoutError):
                async with asyncio.timeout(_SIGN_OUT_SECONDS):
                    await self.set_push("DELETE", None)
        if not credentials.user:
            raise ChatError("invalid", "nothing was deleted, because the server has not named the token's user; pass user to the client")
        credentials.end(SignedOutError("the user has signed out"))
        keys = Namespace(self._store, credentials.user)
        delete_all(keys, keys.keys(""))
        if isinstance(credentials, Session):
            self._store.delete(SESSION_KEY)
        rest(self._store)
        if isinstance(credentials, Session):
            await self._revoke(credentials)

    async def set_push(self, method: str, body: object) -> None:
        credentials = self.credentials()
        if not credentials.device:  # a token's device is known after its first use
            await credentials.send(Call("GET", "/v1/me"), json_of(Me))
        await credentials.send(Call(method, t"/v1/devices/{credentials.device}/push", body), any_body)

    async def close(self, timeout: float) -> None:
        if self._closed:
            return
        self._closed = True
        try:
            for view in list(self._views):
                view._end(None)
            if self._outbox:
                await self._outbox.flush(timeout)
        finally:
            self._on_user = None  # closing does not sign the user out
            if self._credentials:
                await self._credentials.close(ChatError("canceled", "the client is closed"))
            for task in self._tasks:
                task.cancel()
            await asyncio.gather(*self._tasks, return_exceptions=True)
            rest(self._store)
            await self._transport.close()

    async def _revoke(self, session: Session) -> None:
        try:
            async with asyncio.timeout(_SIGN_OUT_SECONDS):
                await self._transport.send(Call("POST", "/v1/logout", {"refresh_token": session.refresh_token}), any_body)
        except (ChatError, TimeoutError) as error:
            if getattr(error, "code", "") != "unauthenticated":  # that session has already ended
                log.warning("cannot revoke the session of the device %s; end it from another device: %r", session.device, error)

    async def _identify_eventually(self, credentials: Credentials) -> None:
        with suppress(ChatError):  # the application's own calls report the same error
            await credentials.send(Call("GET", "/v1/me", patience=FOREVER), json_of(Me))

    def _open_outbox(self, credentials: Credentials) -> Outbox:
        self._outbox = self._outbox or Outbox(credentials, self.store_of(credentials, "outbox"), self._outbox_changed)
        return self._outbox

    def _credentials_changed(self, credentials: Credentials) -> None:
        if credentials.ended:
            for view in list(self._views):
                view._end(credentials.ended)
            for task in self._outbox.stop(credentials.ended) if self._outbox else []:
                self._own(task)
            self._outbox = None
        else:
            self._open_outbox(credentials)
        if self._on_user:  # on a later turn of the loop, so that its exception cannot interrupt this change
            asyncio.get_running_loop().call_soon(self._on_user, None if credentials.ended else credentials.user)

    def _outbox_changed(self, unsent: UnsentMessage, ack: Ack | None) -> None:
        for view in self._views:
            view._outbox_changed(unsent, ack)

    def _own(self, task: asyncio.Task[None]) -> None:
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)
