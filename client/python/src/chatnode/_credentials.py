"""The credentials of one user: a token from the application, or a password session."""

import asyncio
import inspect
import re
import secrets
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable, Mapping

from ._errors import ChatError, RejectedError, SignedOutError, UnreachableError
from ._http import SILENCE_SECONDS, Reader
from ._store import Namespace, Store
from ._transport import FOREVER, Call, Transport, json_of, log
from ._wire import decode, encode
from .models import Grant, Me

type TokenSource = str | Callable[[], str | Awaitable[str]]
"""A token or an API key, or a function that returns a new token. A function that is not a coroutine function runs in a thread."""

SESSION_KEY = "session"
_PROVIDER_SECONDS = 60
_REFRESH_GRACE_SECONDS = 5


def bearer(token: object) -> dict[str, str]:
    """Returns the header for a token, which may come from a file with a line break or a byte order mark."""
    word = token.strip().removeprefix("\ufeff") if isinstance(token, str) else ""
    if not re.fullmatch(r"[!-~]+", word):
        raise ChatError("invalid", "a token must be a string of printable ASCII characters without spaces; pass it without the word Bearer")
    return {"Authorization": "Bearer " + word}


class Credentials(ABC):
    """Sends calls as one user. A later sign-in gets a new object, so a call that is still being retried never changes its user."""

    def __init__(self, transport: Transport, store: Store, user: str, changed: Callable[[Credentials], None]) -> None:
        self.user = user
        """Empty until the server has named the user of the first token."""
        self.device = ""
        self.ended: ChatError | None = None
        self._transport, self._store = transport, store
        self._changed = changed  # called when the user becomes known, and when the credentials end
        self._headers: Mapping[str, str] | None = None
        self._renewal: asyncio.Task[None] | None = None

    @abstractmethod
    async def _obtain(self) -> None:
        """Sets new headers, or raises an error."""

    async def send[T](self, call: Call, read: Reader[T]) -> T:
        return await self._transport.send(call, read, self)

    def check(self) -> None:
        if self.ended:
            raise self.ended.with_traceback(None)

    async def headers(self) -> Mapping[str, str]:
        self.check()
        if self._headers is None:
            if self._renewal is None or self._renewal.done():
                self._renewal = asyncio.create_task(self._obtain())
                self._renewal.add_done_callback(lambda task: task.cancelled() or task.exception())  # all its callers may have left
            renewal = self._renewal
            await asyncio.wait([renewal], timeout=SILENCE_SECONDS)  # a caller's cancellation does not reach the shared task
            self.check()
            if renewal.done():
                renewal.result()
        if self._headers is None:
            raise UnreachableError("a new token has not arrived in time")
        return self._headers

    def renew(self, rejected: Mapping[str, str], error: RejectedError) -> None:
        if rejected is self._headers:
            self._headers = None

    def end(self, error: ChatError) -> None:
        """Makes all further calls fail with the error."""
        if not self.ended:
            self.ended = error
            if self._renewal:
                self._renewal.cancel()
            self._changed(self)

    async def close(self, error: ChatError) -> None:
        self.end(error)
        if self._renewal:
            await asyncio.wait([self._renewal])


class TokenCredentials(Credentials):
    def __init__(self, transport: Transport, store: Store, user: str, changed: Callable[[Credentials], None], source: TokenSource) -> None:
        super().__init__(transport, store, user, changed)
        self._source = source
        if not callable(source):
            bearer(source)

    def renew(self, rejected: Mapping[str, str], error: RejectedError) -> None:
        if not callable(self._source):
            self.end(SignedOutError(f"the token or API key is wrong, expired or revoked; create a client with a new one ({error.detail})"))
            self.check()
        super().renew(rejected, error)

    async def _obtain(self) -> None:
        headers = bearer(await self._provide())
        me = await self._transport.send(Call("GET", "/v1/me", headers=headers, patience=0), json_of(Me))
        if self.user and me.user != self.user:
            message = f"the token belongs to {me.user}, but this client to {self.user}; create a client for each user"
            if not callable(self._source):
                self.end(SignedOutError(message))
            error = ChatError("unauthenticated", message)
            error.retryable = True  # the provider may return the right token again
            raise error
        self.device = me.device or self._stored_device(me.user)
        self._headers = {**headers, "Chatnode-Device": self.device}
        if not self.user:
            self.user = me.user
            self._changed(self)

    async def _provide(self) -> str:
        if not callable(self._source):
            return self._source
        try:
            async with asyncio.timeout(_PROVIDER_SECONDS):
                token = await asyncio.to_thread(self._source)  # a coroutine function only creates its coroutine there
                token = await token if inspect.isawaitable(token) else token
            bearer(token)  # a file can be empty while it is being replaced
        except Exception as cause:
            raise UnreachableError(f"the token provider has failed with {type(cause).__name__}: {cause}") from cause
        return token

    def _stored_device(self, user: str) -> str:
        store = Namespace(self._store, user)
        device = store.read("device") or ""
        if not re.fullmatch(r"py-[0-9a-f]+", device):
            device = "py-" + secrets.token_hex(8)
            store.write("device", device)
        return device


class Session(Credentials):
    def __init__(self, transport: Transport, store: Store, changed: Callable[[Credentials], None], grant: Grant) -> None:
        super().__init__(transport, store, grant.user, changed)
        self._use(grant)

    @staticmethod
    def stored_grant(store: Store) -> Grant | None:
        text = store.read(SESSION_KEY)
        try:
            return decode(text, Grant) if text else None
        except ValueError:
            log.warning("the stored session is unreadable; sign in again")
            return None

    def _use(self, grant: Grant) -> None:
        self.refresh_token, self.device, self._headers = grant.refresh_token, grant.device, bearer(grant.token)

    async def _obtain(self) -> None:
        # The server accepts the token again for only a minute after a lost response, so this goes on even if no caller is waiting.
        call = Call("POST", "/v1/refresh", {"refresh_token": self.refresh_token}, patience=FOREVER)
        try:
            grant = await self._transport.send(call, json_of(Grant))
        except RejectedError as error:
            self.end(SignedOutError(f"the session has ended; sign in again ({error.detail})"))
            stored = self.stored_grant(self._store)
            if stored and stored.device == self.device:  # another process may have signed in since
                self._store.delete(SESSION_KEY)
            return
        try:
            self._store.write(SESSION_KEY, encode(grant))
        except Exception:  # the previous grant is spent, so discarding this one would end the session at once
            log.exception("cannot store the session, which may therefore end with this process")
        self._use(grant)

    async def close(self, error: ChatError) -> None:
        if self._renewal:  # an interrupted refresh would leave a spent token in the store
            await asyncio.wait([self._renewal], timeout=_REFRESH_GRACE_SECONDS)
        await super().close(error)
