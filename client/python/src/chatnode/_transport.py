"""Sends requests. This is the only place that retries them and chooses a node."""

import asyncio
import logging
import math
import random
import re
import time
from collections.abc import AsyncIterator, Callable, Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, field
from http import HTTPStatus
from string.templatelib import Template
from typing import Any, Protocol
from urllib.parse import quote

from yarl import URL

from ._errors import ChatError, RejectedError, UnreachableError
from ._http import NoResponseError, Origin, Reader, Response
from ._wire import decode, encode, idempotency_key, render_path
from .models import Problem

log = logging.getLogger("chatnode")

PATIENCE_SECONDS = 30.0
FOREVER = math.inf
LONG_POLL_WAIT = "10s"  # shorter than SILENCE_SECONDS
# Every SDK has this rule, and client/testdata/addresses.json tests them all.
_LOOPBACK = re.compile(r"(localhost|127(\.\d{1,3}){3}|\[::1\])(:\d+)?([/?#]|$)", re.IGNORECASE | re.ASCII)
_NO_TLS = re.compile(r"WRONG_VERSION_NUMBER|RECORD_LAYER_FAILURE")  # what OpenSSL makes of a response in plain HTTP
_URL_PUNCTUATION = "%/?#[]@:!$&'()*+,;="
_BACKOFF_MIN_SECONDS, _BACKOFF_MAX_SECONDS = 0.25, 5.0

type Query = Mapping[str, str | int | bool]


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
    async def read(response: Response) -> T:
        return decode(await response.read(), model)

    return read


async def any_body(response: Response) -> Any:
    """Reads JSON if there is any, and otherwise bytes. Only a node's header tells those from the page of a captive portal."""
    body = await response.read()
    if response.status == HTTPStatus.NO_CONTENT:
        return None
    if "json" in response.headers.get("Content-Type", ""):
        return decode(body, object)
    if "Chatnode-Cluster" not in response.headers:
        raise ValueError("the body is not JSON")
    return body


class Transport:
    def __init__(self, urls: str | Sequence[str]) -> None:
        self._nodes = [Origin(_base_url(url)) for url in (urls.split(",") if isinstance(urls, str) else urls)]
        if not self._nodes:
            raise ChatError("invalid", "pass the URL of at least one node, such as http://127.0.0.1:7400")
        self._current = 0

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
        index = self._current
        origin = self._nodes[index]
        node = origin.url

        async def read_success(response: Response) -> T:
            if HTTPStatus.OK <= response.status < HTTPStatus.MULTIPLE_CHOICES:
                return await read(response)
            raise await _failure(node, response)

        try:
            return await origin.request(call.method, _url(node, path, call.query), headers, call.content() if call.content else body, read_success)
        except NoResponseError as cause:
            self._leave(index)
            advice = f"; if this server does not use TLS, write {node.replace('https', 'http', 1)}" if _NO_TLS.search(str(cause)) else ""
            raise UnreachableError(f"no response from {node}: {cause}{advice}") from cause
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

    async def close(self) -> None:
        for node in self._nodes:
            await node.close()


def _url(node: str, path: str, query: Query) -> URL:
    url = URL(node + quote(path, safe=_URL_PUNCTUATION), encoded=True)  # otherwise an escaped ".." would be resolved
    return url.update_query({name: encode(value) if isinstance(value, bool) else value for name, value in query.items()}) if query else url


def _is_misaddressed(error: ChatError) -> bool:
    """A wrong base URL says nothing about a message, a view or a session, so those wait for another node or a corrected URL."""
    return isinstance(error, RejectedError) and error.reason == "unknown_route"


async def _failure(node: str, response: Response) -> ChatError:
    """Returns a rejection only for a node's own error, because callers discard data after one."""
    if response.headers.get("Content-Type", "").startswith("application/problem+json"):
        return RejectedError(decode(await response.read(), Problem))
    retry_after = response.headers.get("Retry-After", "")
    message = f"{node} responded with the status {response.status}, but not as a chatnode server; check the URL and any proxy"
    return UnreachableError(message, min(int(retry_after), 60) if retry_after.isdecimal() else 0)


def _base_url(text: str) -> str:
    advice = "a node's URL must look like https://chat.example.org or http://127.0.0.1:7400, without a password or a query"
    text = text.strip()
    if "://" not in text:
        text = ("http://" if _LOOPBACK.match(text) else "https://") + text
    try:
        url = URL(text)
    except ValueError:
        raise ChatError("invalid", advice) from None  # the cause could show a password
    has_address = url.scheme in ("http", "https") and url.host
    has_extras = any((url.user, url.password, url.query_string, url.fragment))
    if not has_address or has_extras:
        raise ChatError("invalid", advice)
    return str(url).rstrip("/").removesuffix("/v1")
