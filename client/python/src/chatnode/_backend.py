"""The client of an application's server: it issues tokens, calls routes as the application or a user, and reads the change stream."""

import asyncio
from collections.abc import AsyncGenerator, Callable, Mapping, Sequence
from string.templatelib import Template
from typing import Any, Self

from ._client import AsyncChatClient
from ._credentials import bearer
from ._errors import ChatError, RejectedError
from ._signing import Permission, Signer
from ._store import Store
from ._transport import FOREVER, LONG_POLL_WAIT, Call, Query, Transport, any_body, json_of
from ._wire import idempotency_key, render_path
from .models import ChangePage

_OWN_TOKEN_SECONDS = 300
_CHANGES_PAUSE_SECONDS = 0.01  # lets a busy stream arrive in batches


class _NewTokens:
    """Authorizes each attempt with a new token, so a rejection is final."""

    def __init__(self, token: Callable[[], str]) -> None:
        self._token = token

    async def headers(self) -> Mapping[str, str]:
        return bearer(self._token())

    def renew(self, rejected: Mapping[str, str], error: RejectedError) -> None:
        error.add_note("Check the auth secret or token, the audience, and this machine's clock. The node's log has the cause.")
        raise error


class AsyncBackend:
    """The server-side client, for asyncio. Its credentials give access to every conversation.

    Args:
        urls: One or more nodes, front-ends or proxies. A string may list several with commas.
        secret: The cluster's auth secret.
        token: Instead of the secret, for a service that must not issue tokens: a token, or a function that quickly returns a valid one.
        user: The application's own user ID. Choose one that none of your users can have.
        audience: The value of the setting `auth.audience`, if the cluster has one.
    """

    def __init__(
        self,
        urls: str | Sequence[str],
        *,
        secret: str | bytes | None = None,
        token: str | Callable[[], str] | None = None,
        user: str = "app",
        audience: str | None = None,
    ) -> None:
        if (secret is None) == (token is None):
            raise ChatError("invalid", "pass exactly one of secret (the cluster's auth secret) and token")
        self._urls, self._transport, self._token, self._user = urls, Transport(urls), token, user
        self._signer = None if secret is None else Signer(secret, audience)

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def close(self) -> None:
        """Closes the backend's connections. The clients that it has created are closed separately."""
        await self._transport.close()

    def token(self, user: str, *, ttl: int = 3600, can: Sequence[Permission] | None = None, confined: bool = False, device: str | None = None) -> str:
        """Signs a token for a user, who needs no account. It is valid for `ttl` seconds.

        `can` restricts it to these permissions, `confined` to the user's own conversations, and `device` to one device ID.
        """
        return self._require_signer().sign(user, ttl, can=can, confined=confined, device=device)

    def as_user(self, user: str, *, store: Store | None = None) -> AsyncChatClient:
        """Returns a new client to which the user's own permissions apply."""
        self.token(user)  # reports a bad ID now, instead of as a failure of the provider
        return AsyncChatClient(self._urls, lambda: self.token(user, ttl=_OWN_TOKEN_SECONDS), user=user, store=store)

    def as_app(self, user: str | None = None, *, store: Store | None = None) -> AsyncChatClient:
        """Returns a new client with the application role. Its messages come from `user`, or from the application's own user."""
        if self._token is not None and user is None:
            return AsyncChatClient(self._urls, self._token, store=store)
        sender = user or self._user
        self.token(sender)
        return AsyncChatClient(self._urls, lambda: self._require_signer().sign(sender, _OWN_TOKEN_SECONDS, scope="admin:app"), user=sender, store=store)

    async def request(
        self, method: str, path: str | Template, body: object = None, *, query: Query | None = None, key: str | None = None, user: str | None = None
    ) -> Any:
        """Calls any route, and returns its JSON. The values in a template string are escaped. Requests with the same key take effect once.

        The caller is `user` if there is one, an administrator for the admin API, and otherwise the application.
        """
        scope = "admin" if render_path(path).startswith("/v1/admin/") else "admin:app"
        tokens = self._own_tokens(scope) if user is None else _NewTokens(lambda: self.token(user, ttl=_OWN_TOKEN_SECONDS))
        return await self._transport.send(Call(method.upper(), path, body, query=query or {}, key=idempotency_key(key)), any_body, tokens)

    async def changes(
        self, cursor: str | None = None, *, types: Sequence[str] | None = None, current: bool = False, slots: str | None = None, limit: int | None = None
    ) -> AsyncGenerator[ChangePage]:
        """Yields each page of the change stream that advances the cursor, and retries temporary errors forever.

        Without a cursor, the first page is empty and has the present position. Store each page's cursor together with its effects.
        """
        options = {"types": types, "current": current, "slots": slots, "limit": limit, "wait": LONG_POLL_WAIT}
        while True:
            body = {name: value for name, value in {**options, "cursor": cursor}.items() if value}
            page = await self._transport.send(Call("POST", "/v1/changes", body, patience=FOREVER), json_of(ChangePage), self._own_tokens("admin:app"))
            if page.cursor != cursor:
                yield page
            cursor = page.cursor
            if not page.more:
                await asyncio.sleep(_CHANGES_PAUSE_SECONDS)

    def _own_tokens(self, scope: str) -> _NewTokens:
        token = self._token
        if token is None:
            return _NewTokens(lambda: self._require_signer().sign(self._user, _OWN_TOKEN_SECONDS, scope=scope))
        return _NewTokens(token if callable(token) else lambda: token)

    def _require_signer(self) -> Signer:
        if self._signer is None:
            raise ChatError("invalid", "issuing a token or acting as a user requires the auth secret")
        return self._signer
