"""Makes single HTTP requests with aiohttp: connections, proxies, certificates and timeouts."""

import asyncio
import functools
import os
import ssl
import sys
import urllib.request
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping
from typing import Any, override

import aiohttp
import certifi
from yarl import URL

from ._errors import ChatError

SILENCE_SECONDS = 15.0
_BUFFER_BYTES = 64 << 10  # asyncio accepts this much without waiting for the peer

type Response = aiohttp.ClientResponse
type Reader[T] = Callable[[Response], Awaitable[T]]
"""Reads a response. It raises ValueError if the body is not what a node would send."""


class NoResponseError(Exception):
    """The network or the peer has failed."""


class _Pool(aiohttp.TCPConnector):
    """The connections of one event loop. It has no limit, because each view holds one, and must not starve other requests."""

    def __init__(self, tls: ssl.SSLContext | bool) -> None:
        self._owner, self._pid = asyncio.get_running_loop(), os.getpid()
        super().__init__(limit=0, ssl=tls, use_dns_cache=False)
        self.cookies = aiohttp.CookieJar(unsafe=True)  # for a load balancer's affinity, also at an IP address

    @override
    def __del__(self, _warnings: object = None) -> None:
        # A backend needs no closing, so there is no warning. A forked process shares the loop's selector with its parent, and must leave it alone.
        async def close() -> None:
            await self.close()

        is_usable = self._pid == os.getpid() and self._owner.is_running() and not sys.is_finalizing()
        if is_usable and not self.closed:
            asyncio.run_coroutine_threadsafe(close(), self._owner)


class _Upload(aiohttp.Payload):
    """A body that may not fit into the socket's buffer. aiohttp has no timeout for writing it, and reports its errors as the network's."""

    _consumed = True  # aiohttp must not repeat the request by itself
    failure: ChatError | OSError | None = None

    @override
    async def write(self, writer: Any) -> None:
        try:
            async for chunk in self._read():
                async with asyncio.timeout(SILENCE_SECONDS):
                    await writer.write(chunk, drain=False)
                    await writer.drain()
        except BaseException:
            if writer.transport:
                writer.transport.abort()  # closing would wait for the peer to read the buffer
            raise

    async def _read(self) -> AsyncIterator[bytes]:
        try:
            async for chunk in self._value:
                yield chunk
        except (ChatError, OSError) as error:
            self.failure = error
            raise

    @override
    def decode(self, encoding: str = "utf-8", errors: str = "strict") -> str:
        raise TypeError("an upload can be read only once")


class Origin:
    """A node's base URL, with its proxy and its connections."""

    def __init__(self, url: str) -> None:
        self.url = url
        self._proxy = _proxy_for(URL(url))
        self._timeout = aiohttp.ClientTimeout(connect=SILENCE_SECONDS, sock_read=SILENCE_SECONDS)
        # Connections belong to an event loop, and a backend outlives its loop in a forked worker or between calls of asyncio.run.
        self._pools: dict[asyncio.AbstractEventLoop, _Pool] = {}

    async def request[T](self, method: str, url: URL, headers: Mapping[str, str], body: bytes | AsyncIterator[bytes] | None, read: Reader[T]) -> T:
        if isinstance(body, bytes) and len(body) > _BUFFER_BYTES:
            headers, body = {**headers, "Content-Length": str(len(body))}, _chunks(body)
        pool = self._pool()
        data = body if isinstance(body, bytes | None) else _Upload(body)
        try:
            # A session is cheap, but one that is kept would log an error unless the application closes it.
            async with (
                aiohttp.ClientSession(connector=pool, connector_owner=False, cookie_jar=pool.cookies, timeout=self._timeout) as session,
                session.request(method, url, headers=headers, data=data, proxy=self._proxy, allow_redirects=False) as response,
            ):
                return await read(response)
        except aiohttp.ClientResponseError as cause:  # its own text has the proxy's password
            raise NoResponseError(f"{type(cause).__name__}: {cause.status} {cause.message}") from None
        except (aiohttp.ClientError, aiohttp.http.HttpProcessingError, TimeoutError) as cause:
            if isinstance(data, _Upload) and data.failure:
                raise data.failure from None
            raise NoResponseError(f"{type(cause).__name__}: {cause}") from cause

    async def close(self) -> None:
        if pool := self._pools.pop(asyncio.get_running_loop(), None):
            await pool.close()

    def _pool(self) -> _Pool:
        loop = asyncio.get_running_loop()
        if pool := self._pools.get(loop):
            return pool
        uses_tls = any(str(url).startswith("https:") for url in (self.url, self._proxy))
        pool = _Pool(_tls(os.environ.get("SSL_CERT_FILE"), os.environ.get("SSL_CERT_DIR")) if uses_tls else True)
        self._pools = {other: kept for other, kept in self._pools.items() if not other.is_closed()} | {loop: pool}
        return pool


async def _chunks(body: bytes) -> AsyncIterator[bytes]:
    for start in range(0, len(body), _BUFFER_BYTES):
        yield body[start : start + _BUFFER_BYTES]


@functools.cache  # a backend may create a client for each user
def _tls(file: str | None, directory: str | None) -> ssl.SSLContext:
    if directory and not file:
        return ssl.create_default_context(capath=directory)
    return ssl.create_default_context(cafile=file or certifi.where())


def _proxy_for(url: URL) -> URL | None:
    """Reads the environment once. aiohttp would do so for each request, in another thread."""
    proxies = urllib.request.getproxies()
    proxy = proxies.get(url.scheme) or proxies.get("all")
    if not proxy or _is_exempt(url, proxies.get("no", "")):
        return None
    if "://" not in proxy:
        proxy = "http://" + proxy
    if not proxy.lower().startswith(("http://", "https://")):
        raise ChatError("invalid", f"the proxy for {url} is not an HTTP proxy; change {url.scheme.upper()}_PROXY, or add the host to NO_PROXY")
    return URL(proxy)


def _is_exempt(url: URL, no_proxy: str) -> bool:
    """Applies NO_PROXY, including the entries that urllib ignores: a `*` among others, and those with a scheme."""
    entries = {entry.strip().removeprefix(url.scheme + "://").removeprefix("all://").rstrip("/") for entry in no_proxy.split(",")}
    return "*" in entries or any(host in entries or urllib.request.proxy_bypass(host) for host in (str(url.host), url.authority))
