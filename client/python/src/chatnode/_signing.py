"""Signs tokens and verifies the signatures of webhooks. The test vectors in client/testdata/backend.json are shared with Go and TypeScript."""

import base64
import hmac
import json
import re
import time
from collections.abc import Iterable, Sequence
from typing import Any, Literal, Protocol, get_args

from ._errors import ChatError
from ._wire import encode

type Permission = Literal["read", "send", "manage", "direct", "profile", "push", "email"]

_PERMISSIONS = get_args(Permission.__value__)
_CONFINED_DEFAULT = ("read", "send", "manage", "direct", "profile")
_SECRET_BYTES_MIN = 32
_WEBHOOK_TOLERANCE_SECONDS = 300


class Headers(Protocol):
    """The headers of a request, as any web framework has them."""

    def items(self) -> Iterable[tuple[str, Any]]: ...


class Signer:
    def __init__(self, secret: str | bytes, audience: str | None) -> None:
        self._key, self._audience = (secret.encode() if isinstance(secret, str) else secret).strip(), audience
        if len(self._key) < _SECRET_BYTES_MIN:
            raise ChatError("invalid", f"the auth secret must have at least {_SECRET_BYTES_MIN} bytes; pass the content of its file, not the path")

    def sign(self, user: str, ttl: int, *, can: Sequence[str] | None = None, confined: bool = False, device: str | None = None, scope: str = "") -> str:
        if not re.fullmatch(r'(?:(?!["#%,/?\\~])[!-~]){1,120}', user):
            raise ChatError("invalid", 'a user ID must have 1 to 120 printable ASCII characters, without spaces or any of " # % , / ? \\ ~')
        if ttl <= 0:
            raise ChatError("invalid", "the lifetime of a token must be greater than 0 seconds")
        if can is not None and (isinstance(can, str) or not set(can).issubset(_PERMISSIONS)):
            raise ChatError("invalid", "can must be a list of these permissions: " + ", ".join(_PERMISSIONS))
        now = int(time.time())
        header: dict[str, object] = {"alg": "HS256", "typ": "JWT"}
        claims: dict[str, object] = {"sub": user, "iat": now, "exp": now + int(ttl)}
        claims |= {name: value for name, value in {"aud": self._audience, "dev": device, "scope": scope}.items() if value}
        if confined:  # releases that would ignore the claim reject the unknown critical header
            header |= {"crit": ["chatnode_confined"], "chatnode_confined": True}
            claims["chatnode_can"] = {"confined": _CONFINED_DEFAULT if can is None else can}
        elif can is not None:
            claims["chatnode_can"] = can
        signed = b".".join(_base64url(encode(part).encode()) for part in (header, claims))
        return (signed + b"." + _base64url(hmac.digest(self._key, signed, "sha256"))).decode()


def verify_webhook(body: bytes, headers: Headers, secrets: str | Sequence[str]) -> Any:
    """Verifies a request of a cluster webhook or of the before-send webhook, and returns its JSON. Pass both secrets while you rotate one.

    If the signature is wrong or more than five minutes off, the error has the code `unauthenticated`.
    """
    timestamp = _header(headers, "webhook-timestamp")
    signed = b".".join((_header(headers, "webhook-id"), timestamp, _raw(body)))
    expected = [b"v1," + base64.b64encode(hmac.digest(_webhook_key(secret), signed, "sha256")) for secret in _listed(secrets)]
    _check(_header(headers, "webhook-signature").split(), expected, timestamp)
    return json.loads(body)


def verify_bot_webhook(body: bytes, headers: Headers, secrets: str | Sequence[str]) -> Any:
    """Is like `verify_webhook` for the webhook of a bot or another single user, which has its own signature format."""
    timestamp, _, signature = _header(headers, "chatnode-signature").removeprefix(b"t=").partition(b",v1=")
    if not all(_listed(secrets)):
        raise ChatError("invalid", "the webhook's secret is empty")
    expected = [hmac.digest(secret.encode(), timestamp + b"." + _raw(body), "sha256").hex().encode() for secret in _listed(secrets)]
    _check([signature], expected, timestamp)
    return json.loads(body)


def _check(signatures: list[bytes], expected: list[bytes], timestamp: bytes) -> None:
    if not any(hmac.compare_digest(signature, valid) for signature in signatures for valid in expected):
        raise ChatError("unauthenticated", "invalid webhook signature: check that the secret is the webhook's current secret")
    if not timestamp.isdigit() or abs(time.time() - int(timestamp)) > _WEBHOOK_TOLERANCE_SECONDS:
        raise ChatError("unauthenticated", "the webhook's timestamp is more than 5 minutes off: the request is a replay, or this machine's clock is wrong")


def _webhook_key(secret: str) -> bytes:
    encoded = re.fullmatch(r"whsec_([A-Za-z0-9+/]+=*)", secret.strip())
    try:
        return base64.b64decode(encoded[1] if encoded else "!", validate=True)
    except ValueError:
        raise ChatError("invalid", "the secret must be whsec_ followed by a key in base64; for a bot's webhook, use verify_bot_webhook") from None


def _raw(body: object) -> bytes:
    if not isinstance(body, bytes | bytearray):
        raise ChatError("invalid", "pass the raw request body as bytes, before any framework has parsed it")
    return bytes(body)


def _header(headers: Headers, name: str) -> bytes:
    return next((str(value).encode(errors="replace") for key, value in headers.items() if key.lower() == name), b"")


def _listed(secrets: str | Sequence[str]) -> Sequence[str]:
    return [secrets] if isinstance(secrets, str) else secrets


def _base64url(data: bytes) -> bytes:
    return base64.urlsafe_b64encode(data).rstrip(b"=")
