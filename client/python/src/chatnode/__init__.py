"""The chatnode client for bots, assistants and backends. The models are in `chatnode.models`, and the guide in docs/guides/python-sdk.md."""

from ._backend import AsyncBackend
from ._client import AsyncChatClient
from ._errors import ChatError, RejectedError, SignedOutError, UnreachableError
from ._outbox import AsyncDelivery, UnsentMessage
from ._signing import verify_bot_webhook, verify_webhook
from ._store import FileStore, MemoryStore, Store
from ._stream import AsyncStream
from ._sync import Backend, ChatClient, Delivery, Stream, View
from ._view import AsyncView, ViewState

__all__ = [
    "AsyncBackend",
    "AsyncChatClient",
    "AsyncDelivery",
    "AsyncStream",
    "AsyncView",
    "Backend",
    "ChatClient",
    "ChatError",
    "Delivery",
    "FileStore",
    "MemoryStore",
    "RejectedError",
    "SignedOutError",
    "Store",
    "Stream",
    "UnreachableError",
    "UnsentMessage",
    "View",
    "ViewState",
    "verify_bot_webhook",
    "verify_webhook",
]
