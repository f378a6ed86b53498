import asyncio
import base64
import hmac
import json
import pickle
import time
from pathlib import Path
from typing import Any

import pytest
from conftest import SECRET, URL, backend, fresh

from chatnode import AsyncBackend, Backend, ChatClient, ChatError, RejectedError, verify_bot_webhook, verify_webhook

VECTORS = json.loads((Path(__file__).parents[2] / "testdata/backend.json").read_text())


@pytest.fixture
def vectors_time(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(time, "time", lambda: VECTORS["now"])


@pytest.mark.usefixtures("vectors_time")
@pytest.mark.parametrize("vector", VECTORS["tokens"])
def test_token_vectors(vector: dict[str, Any]) -> None:
    if "claims" not in vector:
        with pytest.raises(ChatError, match="invalid"):
            backend.token(vector["user"], **vector["options"])
        return
    parts = backend.token(vector["user"], **vector["options"]).split(".")[:2]
    assert [json.loads(base64.urlsafe_b64decode(part + "==")) for part in parts] == [vector["header"], vector["claims"]]


@pytest.mark.usefixtures("vectors_time")
@pytest.mark.parametrize("vector", VECTORS["webhooks"], ids=lambda vector: vector["name"])
def test_webhook_vectors(vector: dict[str, Any]) -> None:
    headers = {"Webhook-Id": "msg_1", "webhook-timestamp": vector["timestamp"], "WEBHOOK-SIGNATURE": vector["signature"]}
    if vector["code"]:
        with pytest.raises(ChatError, match=f"^{vector['code']}:"):
            verify_webhook(vector["body"].encode(), headers, vector["secrets"])
    else:
        assert verify_webhook(vector["body"].encode(), headers, vector["secrets"]) == {"text": "🍵"}


def test_bot_webhook() -> None:
    def signed(age: int, secret: bytes = b"secret") -> dict[str, str]:
        timestamp = int(time.time()) - age
        return {"Chatnode-Signature": f"t={timestamp},v1={hmac.digest(secret, b'%d.[1]' % timestamp, 'sha256').hex()}"}

    assert verify_bot_webhook(b"[1]", signed(0), "secret") == [1]
    for body, headers in [(b"[2]", signed(0)), (b"[1]", signed(600)), (b"[1]", {}), (b"[1]", {"Chatnode-Signature": "t=ü,v1=ü"})]:
        with pytest.raises(ChatError, match="unauthenticated"):
            verify_bot_webhook(body, headers, "secret")
    with pytest.raises(ChatError, match="empty"):
        verify_bot_webhook(b"[1]", signed(0, b""), "")


def test_callers() -> None:
    assert backend.request("GET", "/v1/me")["app"]
    assert backend.request("GET", "/v1/me", user="ann")["user"] == "ann"
    assert backend.request("GET", "/v1/admin/status")
    with ChatClient(URL, backend.token("ann", can=["read"], confined=True)) as guest:
        assert guest.request("GET", "/v1/me").items() >= {"confined": True, "scopes": ["read"]}.items()
    with backend.as_app("shop") as shop:
        assert shop.request("GET", "/v1/me").items() >= {"user": "shop", "app": True}.items()
    with Backend(URL, token=backend.token("ann")) as limited:
        assert limited.request("GET", "/v1/me")["user"] == "ann"
        with pytest.raises(ChatError, match="requires the auth secret"):
            limited.token("bob")


def test_a_wrong_secret_is_not_retried() -> None:
    with Backend(URL, secret="x" * 32) as wrong, pytest.raises(RejectedError, match="auth secret") as caught:
        wrong.request("GET", "/v1/me")
    assert pickle.loads(pickle.dumps(caught.value)).status == 401


def test_changes_resume_from_a_cursor(ann: ChatClient, conv: str) -> None:
    backend.request("POST", "/v1/admin/changes/enable")
    cursor, received = next(backend.changes()).cursor, list[str]()
    sent = [fresh("text") for _ in range(3)]
    for text in sent:
        ann.send(conv, text)

    async def read_one_page() -> str:
        async with AsyncBackend(URL, secret=SECRET + "\n") as restarted:
            page = await anext(restarted.changes(cursor, types=["message"], current=True, limit=1))
        received.extend(message.text for message in page.messages if message.conv == conv)
        return page.cursor

    while len(received) < len(sent):
        cursor = asyncio.run(read_one_page())
    assert received == sent
    with pytest.raises(RejectedError, match="invalid"):
        next(backend.changes("truncated"))
