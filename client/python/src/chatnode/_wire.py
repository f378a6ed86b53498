"""Encodes and decodes JSON, paths, idempotency keys and server-sent events."""

import json
import re
import uuid
from collections.abc import Mapping
from string.templatelib import Template, convert
from typing import get_args
from urllib.parse import quote

import msgspec

from ._errors import ChatError
from .models import LiveEvent, LiveItem

EVENT_BYTES_MAX = 64 << 20
_ITEM_TYPES = tuple(item.__struct_config__.tag for item in get_args(LiveItem.__value__))
_LINE_END = re.compile(rb"\r\n?|\n")


def encode(value: object) -> str:
    """Returns the JSON of a value, which may contain models. Unlike msgspec's encoder, it does not turn NaN into null."""
    try:
        return json.dumps(msgspec.to_builtins(value), allow_nan=False, ensure_ascii=False, separators=(",", ":")).encode().decode()
    except (TypeError, ValueError) as error:  # the round trip through UTF-8 finds lone surrogates
        raise ChatError("invalid", f"cannot encode the request as JSON: {error}") from error


def decode[T](text: str | bytes, model: type[T]) -> T:
    """Parses JSON, or raises ValueError."""
    return msgspec.json.decode(text, type=model)


def decode_event(text: bytes) -> LiveEvent:
    """Parses an event or a page of a live view, without the items of unknown types."""
    match decode(text, object):
        case {"put": list(items), **rest}:
            known = [item for item in items if isinstance(item, Mapping) and item.get("type") in _ITEM_TYPES]
            return msgspec.convert({**rest, "put": known}, LiveEvent)
    raise ValueError("not an event of a live view")


def render_path(path: str | Template) -> str:
    """Returns a path in which the values of a template string are escaped."""
    if isinstance(path, Template):
        path = "".join(part if isinstance(part, str) else _escape(format(convert(part.value, part.conversion), part.format_spec)) for part in path)
    if not path.startswith("/v1/") or not path.isprintable():
        raise ChatError("invalid", f"the path {path!r} must begin with /v1/, and cannot contain control characters")
    return path


def _escape(segment: str) -> str:
    if not segment:
        raise ChatError("invalid", "an ID in the request's path is empty")
    return quote(segment, safe="", errors="replace").replace(".", "%2E")  # a proxy could resolve ".."


def idempotency_key(name: str | None = None) -> str:
    """Returns a random UUID, or always the same one for a name."""
    return str(uuid.uuid5(uuid.NAMESPACE_URL, str(name)) if name is not None else uuid.uuid4())


class EventParser:
    """Extracts the data of server-sent events. It works on bytes, so only CR and LF end a line, and a chunk may end within a character."""

    def __init__(self) -> None:
        self._line = bytearray()
        self._data = bytearray()
        self._after_cr = False

    def feed(self, chunk: bytes) -> list[bytes]:
        """Returns the events that a chunk completes."""
        if not chunk:
            return []
        *ends, rest = _LINE_END.split(chunk.removeprefix(b"\n") if self._after_cr else chunk)
        self._after_cr = chunk.endswith(b"\r")
        events = []
        for end in ends:
            line, self._line = self._line + end, bytearray()
            if line.startswith(b"data:"):
                self._data += line.removeprefix(b"data:").removeprefix(b" ") + b"\n"
            elif not line and self._data:
                events.append(bytes(self._data[:-1]))
                self._data.clear()
        self._line += rest
        if len(self._line) + len(self._data) > EVENT_BYTES_MAX:
            raise ValueError(f"an event exceeds the limit of {EVENT_BYTES_MAX} bytes")
        return events
