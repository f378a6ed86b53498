"""Proxies, certificates, stalled peers and connections that nobody closes."""

import asyncio
import base64
import ssl
import subprocess
import threading
from collections.abc import AsyncIterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any

import pytest
from conftest import URL, Serve

from chatnode import Backend, ChatError, UnreachableError, _http
from chatnode._transport import Call, Transport, any_body


def attempt(url: str, call: Call | None = None) -> Any:
    async def once() -> Any:
        transport = Transport(url)
        try:
            return await transport.send(call or Call("GET", "/v1/me", patience=0), any_body)
        finally:
            await transport.close()

    return asyncio.run(once())


def echo(request: BaseHTTPRequestHandler) -> None:
    body = f"{request.path} {request.headers.get('Proxy-Authorization', '')}".strip().encode()
    request.send_response(200)
    request.send_header("Chatnode-Cluster", "test")
    request.send_header("Content-Length", str(len(body)))
    request.end_headers()
    request.wfile.write(body)


@pytest.mark.parametrize("variable", ["http_proxy", "all_proxy"])
def test_the_environment_names_a_proxy(serve: Serve, monkeypatch: pytest.MonkeyPatch, variable: str) -> None:
    node = serve(echo)
    monkeypatch.setenv("http_proxy", "")
    monkeypatch.setenv(variable, serve(echo).replace("http://", "ann:hidden@"))
    monkeypatch.setenv("no_proxy", "")
    assert attempt(node) == f"{node}/v1/me Basic ".encode() + base64.b64encode(b"ann:hidden")
    for exception in ("*", "example.org, *", "127.0.0.1", "all://127.0.0.1", node, node.removeprefix("http://")):
        monkeypatch.setenv("no_proxy", exception)
        assert attempt(node) == b"/v1/me"
    monkeypatch.setenv("no_proxy", "example.org,https://127.0.0.1")
    assert attempt(node).startswith(node.encode())


def test_a_redirect_is_not_followed(serve: Serve) -> None:
    visits: list[BaseHTTPRequestHandler] = []
    elsewhere = serve(visits.append)

    def redirect(request: BaseHTTPRequestHandler) -> None:
        request.send_response(307)
        request.send_header("Location", elsewhere)
        request.end_headers()

    with pytest.raises(UnreachableError, match="status 307"):
        attempt(serve(redirect))
    assert not visits


def test_a_refused_tunnel_does_not_show_the_password(serve: Serve, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("https_proxy", serve(echo).replace("//", "//ann:hidden@"))
    monkeypatch.setenv("no_proxy", "")
    with pytest.raises(UnreachableError, match="CONNECT") as caught:
        attempt(URL.replace("http", "https", 1))
    assert "hidden" not in str(caught.value)


def test_a_private_authority_needs_ssl_cert_file(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    certificate, key = tmp_path / "certificate", tmp_path / "key"
    options = "req -x509 -newkey ed25519 -noenc -subj /CN=test -addext subjectAltName=IP:127.0.0.1"
    subprocess.run(["openssl", *options.split(), "-out", certificate, "-keyout", key], check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, key)
    with HTTPServer(("127.0.0.1", 0), type("Handler", (BaseHTTPRequestHandler,), {"do_GET": echo})) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        try:
            with pytest.raises(UnreachableError, match="CERTIFICATE_VERIFY_FAILED"):
                attempt(f"https://127.0.0.1:{server.server_port}")
            monkeypatch.setenv("SSL_CERT_FILE", str(certificate))
            assert attempt(f"https://127.0.0.1:{server.server_port}") == b"/v1/me"
        finally:
            server.shutdown()


def test_paths_and_queries_arrive_as_written(serve: Serve) -> None:
    node = serve(echo)
    assert attempt(node, Call("GET", t"/v1/{'..'}/{'a/b'}", query={"on": True, "q": "a&b+c"})) == b"/v1/%2E%2E/a%2Fb?on=true&q=a%26b%2Bc"
    assert attempt(node, Call("GET", "/v1/é ?a=1%2B1", query={"b": 2})) == b"/v1/%C3%A9%20?a=1%2B1&b=2"


@pytest.mark.parametrize("size", [1, 32 << 20])
def test_a_peer_that_neither_reads_nor_answers_is_left(serve: Serve, monkeypatch: pytest.MonkeyPatch, size: int) -> None:
    monkeypatch.setattr(_http, "SILENCE_SECONDS", 0.1)
    released = threading.Event()
    try:
        with pytest.raises(UnreachableError, match="Timeout"):
            attempt(serve(lambda _: released.wait()), Call("POST", "/v1/me", "x" * size, patience=0))
    finally:
        released.set()


def test_an_unreadable_upload_is_not_blamed_on_the_node(serve: Serve) -> None:
    async def content() -> AsyncIterator[bytes]:
        yield b"half"
        raise ChatError("invalid", "truncated")

    with pytest.raises(ChatError, match=r"^invalid: truncated"):
        attempt(serve(lambda request: request.rfile.read()), Call("POST", "/v1/me", content=content, headers={"Content-Length": "8"}))


def test_a_backend_keeps_one_connection_until_it_is_dropped(serve: Serve, caplog: pytest.LogCaptureFixture) -> None:
    ports, closed = set(), threading.Event()

    def keep_alive(request: BaseHTTPRequestHandler) -> None:
        request.protocol_version, request.close_connection, request.finish = "HTTP/1.1", False, closed.set
        ports.add(request.client_address[1])
        echo(request)

    backend = Backend(serve(keep_alive), token="token")
    for _ in range(3):
        backend.request("GET", "/v1/me")
    assert len(ports) == 1
    del backend
    closed.wait()
    assert caplog.text == ""
