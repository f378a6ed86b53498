"""Sends requests. This is the only place that retries them and chooses a node."""

import asyncio
import logging
import math
import random
import re
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping, Sequence
from contextlib import aclosing
from dataclasses import KW_ONLY, dataclass, field
from http import HTTPStatus
from string.templatelib import Template
from typing import Any, Protocol

import httpx

from ._errors import ChatError, RejectedError, UnreachableError
from ._wire import decode, encode, idempotency_key, render_path
from .models import Problem

log = logging.getLogger("chatnode")

SILENCE_SECONDS = 15.0
PATIENCE_SECONDS = 30.0
FOREVER = math.inf
LONG_POLL_WAIT = "10s"  # shorter than SILENCE_SECONDS
# Every SDK has this rule, and client/testdata/addresses.json tests them all.
_LOOPBACK = re.compile(r"(localhost|127(\.\d{1,3}){3}|\[::1\])(:\d+)?([/?#]|$)", re.IGNORECASE | re.ASCII)
_NO_TLS = re.compile(r"WRONG_VERSION_NUMBER|RECORD_LAYER_FAILURE")  # what OpenSSL makes of a response in plain HTTP
_BACKOFF_MIN_SECONDS, _BACKOFF_MAX_SECONDS = 0.25, 5.0

type Query = Mapping[str, str | int | bool]
type Reader[T] = Callable[[httpx.Response], Awaitable[T]]
"""Reads a successful response. It raises ValueError if the body is not what a node would send."""


class Authorizer(Protocol):
    async def headers(self) -> Mapping[str, str]:
        """Returns the headers that identify the caller."""

    def renew(self, rejected: Mapping[str, str], error: RejectedError) -> None:
        """Discards the token in headers that the server has rejected. It raises an error if there will be no better one."""


@dataclass
class Call:
    """A request, and the state of its attempts."""

    method: str
    path: str | Template
    body: object = field(default=None, repr=False)
    _: KW_ONLY
    query: Query = field(default_factory=dict)
    headers: Mapping[str, str] = field(default_factory=dict, repr=False)
    content: Callable[[], AsyncIterator[bytes]] | None = None
    """Instead of `body`: returns the bytes for each attempt."""
    key: str = field(default_factory=idempotency_key)
    patience: float = PATIENCE_SECONDS
    """How many seconds after the first failure another attempt may begin."""
    before_attempt: Callable[[], None] = lambda: None
    failures: int = 0
    """Determines the backoff. The reader of a stream resets it after each event."""


def json_of[T](model: type[T]) -> Reader[T]:
    async def read(response: httpx.Response) -> T:
        return decode(await response.aread(), model)

    return read


async def any_body(response: httpx.Response) -> Any:
    """Reads JSON if there is any, and otherwise bytes. Only a node's header tells those from the page of a captive portal."""
    body = await response.aread()
    if response.status_code == HTTPStatus.NO_CONTENT:
        return None
    if "json" in response.headers.get("Content-Type", ""):
        return decode(body, object)
    if "Chatnode-Cluster" not in response.headers:
        raise ValueError("the body is not JSON")
    return body


class Transport:
    def __init__(self, urls: str | Sequence[str]) -> None:
        self._nodes = [_base_url(url) for url in (urls.split(",") if isinstance(urls, str) else urls)]
        if not self._nodes:
            raise ChatError("invalid", "pass the URL of at least one node, such as http://127.0.0.1:7400")
        self._current = 0
        self._http: httpx.AsyncClient | None = None
        self._loop: asyncio.AbstractEventLoop | None = None

    async def send[T](self, call: Call, read: Reader[T], authorizer: Authorizer | None = None) -> T:
        """Repeats a call until it succeeds, fails for good, or runs out of patience."""
        path = render_path(call.path)
        body = None if call.body is None else encode(call.body).encode()
        deadline, renewed = None, False
        while True:
            identity: Mapping[str, str] = {}
            try:
                if authorizer:
                    identity = await authorizer.headers()
                call.before_attempt()
                return await self._attempt(call, path, body, identity, read)
            except ChatError as error:
                if authorizer and isinstance(error, RejectedError) and error.status == HTTPStatus.UNAUTHORIZED:
                    authorizer.renew(identity, error)
                    if not renewed:  # tokens expire routinely, so the first rejection needs no delay
                        renewed = True
                        continue
                elif not (error.retryable or (_is_misaddressed(error) and call.patience == FOREVER)):
                    raise
                backoff = min(_BACKOFF_MIN_SECONDS * 2 ** min(call.failures, 10), _BACKOFF_MAX_SECONDS)
                delay = max(error.retry_after, backoff * random.uniform(0.5, 1))
                deadline = deadline or time.monotonic() + call.patience
                if time.monotonic() + delay > deadline:
                    raise
                call.failures += 1
                # A failover is routine, but a program that waits forever for a wrong address must say so.
                log.log(logging.WARNING if call.failures % 20 == 4 else logging.DEBUG, "retrying %s %s: %s", call.method, path, error)
            await asyncio.sleep(delay)

    async def _attempt[T](self, call: Call, path: str, body: bytes | None, identity: Mapping[str, str], read: Reader[T]) -> T:
        headers = {**identity, **call.headers}
        if call.method not in ("GET", "HEAD"):
            headers["Idempotency-Key"] = call.key
        if body is not None:
            headers["Content-Type"] = "application/json"
        index, http = self._current, self._client()
        node = self._nodes[index]
        url = httpx.URL(node + path).copy_merge_params(call.query)
        request = http.build_request(call.method, url, headers=headers, content=call.content() if call.content else body)
        try:
            async with aclosing(await http.send(request, stream=True)) as response:
                if response.is_success:
                    return await read(response)
                raise await _failure(node, response)
        except httpx.RequestError as cause:
            self._leave(index)
            advice = f"; if this server does not use TLS, write {node.replace('https', 'http', 1)}" if _NO_TLS.search(str(cause)) else ""
            raise UnreachableError(f"no response from {node}: {cause!r}{advice}") from cause
        except ValueError as cause:
            self._leave(index)
            raise UnreachableError(f"unexpected response from {node}; check that it is a chatnode server: {cause}") from cause
        except ChatError as error:
            if error.retryable or _is_misaddressed(error):
                self._leave(index)
            raise

    def _leave(self, index: int) -> None:
        """Moves to the next node, only once for all requests that fail on the same one."""
        if self._current == index:
            self._current = (index + 1) % len(self._nodes)

    def _client(self) -> httpx.AsyncClient:
        # Connections belong to an event loop, and a backend outlives its loop in a forked worker or between calls of asyncio.run.
        loop = asyncio.get_running_loop()
        if self._http is None or self._loop is not loop:
            limits = httpx.Limits(max_connections=None, max_keepalive_connections=20)  # each view holds one, and must not starve other requests
            self._http, self._loop = httpx.AsyncClient(timeout=SILENCE_SECONDS, limits=limits, follow_redirects=False), loop
        return self._http

    async def close(self) -> None:
        http, self._http = self._http, None
        if http and self._loop is asyncio.get_running_loop():
            await http.aclose()


def _is_misaddressed(error: ChatError) -> bool:
    """A wrong base URL says nothing about a message, a view or a session, so those wait for another node or a corrected URL."""
    return isinstance(error, RejectedError) and error.reason == "unknown_route"


async def _failure(node: str, response: httpx.Response) -> ChatError:
    """Returns a rejection only for a node's own error, because callers discard data after one."""
    if response.headers.get("Content-Type", "").startswith("application/problem+json"):
        return RejectedError(decode(await response.aread(), Problem))
    retry_after = response.headers.get("Retry-After", "")
    message = f"{node} responded with the status {response.status_code}, but not as a chatnode server; check the URL and any proxy"
    return UnreachableError(message, min(int(retry_after), 60) if retry_after.isdecimal() else 0)


def _base_url(text: str) -> str:
    advice = "a node's URL must look like https://chat.example.org or http://127.0.0.1:7400, without a password or a query"
    text = text.strip()
    if "://" not in text:
        text = ("http://" if _LOOPBACK.match(text) else "https://") + text
    try:
        url = httpx.URL(text)
    except httpx.InvalidURL:
        raise ChatError("invalid", advice) from None  # the cause could show a password
    has_address = url.scheme in ("http", "https") and url.host and (url.port or 0) < 1 << 16
    has_extras = url.userinfo or url.query or url.fragment
    if not has_address or has_extras:
        raise ChatError("invalid", advice)
    return str(url).rstrip("/").removesuffix("/v1")
