import itertools
import json
import random

import pytest

from chatnode import ChatError
from chatnode._items import ITEMS_MAX, Items
from chatnode._view import _without_expired
from chatnode._wire import EVENT_BYTES_MAX, EventParser, decode_event, render_path
from chatnode.models import Conversation, ConversationRow, Grant, LastMessage, LiveEvent, Message, PushSubscription


@pytest.mark.parametrize("seed", range(50))
def test_events_survive_any_chunks_and_line_ends(seed: int) -> None:
    rng = random.Random(seed)
    events = [["".join(rng.choices("a :🍵\u2028\x85\x0b", k=rng.randrange(9))) for _ in range(rng.randint(1, 3))] for _ in range(10)]
    lines = [line for event in events for line in (": keepalive", "", "id: 1", *(f"data: {data}" for data in event), "")]
    stream = rng.choice(["\n", "\r", "\r\n"]).join([*lines, "data: incomplete", ""]).encode()
    cuts = [0, *sorted(rng.choices(range(len(stream)), k=rng.randrange(300))), len(stream)]
    parser = EventParser()
    parsed = [data.decode() for start, end in itertools.pairwise(cuts) for data in parser.feed(stream[start:end])]
    assert parsed == ["\n".join(event) for event in events]


def test_an_endless_event_is_refused() -> None:
    with pytest.raises(ValueError, match="limit"):
        EventParser().feed(b"x" * (EVENT_BYTES_MAX + 1))


@pytest.mark.parametrize("text", ["<html>", "[]", "{}", '{"put":[{"type":"message"}],"cursor":"","drop":[],"floor":0,"reset":true}'])
def test_other_bodies_are_not_events(text: str) -> None:
    with pytest.raises(ValueError, match=r"."):
        decode_event(text.encode())


def test_unknown_items_and_fields_are_ignored() -> None:
    user = {"type": "user", "key": "user:ann", "version": 1, "user": "ann", "name": "Ann", "hat": True}
    event = decode_event(json.dumps({"cursor": "c", "reset": False, "floor": 0, "drop": [], "put": [{"type": "call"}, user], "mood": 1}).encode())
    assert [item.key for item in event.put] == ["user:ann"]


def test_paths_are_escaped() -> None:
    assert render_path(t"/v1/{'a/b?c#'}/{'..'}/{7}") == "/v1/a%2Fb%3Fc%23/%2E%2E/7"
    for path in ("v1/me", ".localhost/v1/me", "/v1/me\n", t"/v1/{''}"):
        with pytest.raises(ChatError, match="invalid"):
            render_path(path)


def test_models_hide_secrets() -> None:
    models = [Grant(user="ann", device="d", token="hidden", refresh_token="hidden", expires_ms=1), PushSubscription(kind="hook", secret="hidden")]
    assert "hidden" not in repr(models)


def message(seq: int, expires: int = 0) -> Message:
    return Message(key=f"m{seq}", version=1, position=seq, id="", conv="tea", seq=seq, sender="ann", time=0, text="", expires=expires)


def event(seqs: range, floor: int = 0) -> LiveEvent:
    return LiveEvent(cursor="", reset=False, floor=floor, put=tuple(map(message, seqs)), drop=())


def test_items_are_bounded_but_keep_what_was_asked_for() -> None:
    items = Items()
    items.apply_event(event(range(1, 10_001)))
    items.trim()
    assert (len(items.by_key), items.floor) == (ITEMS_MAX, 9001)
    items.apply_page(event(range(8951, 9001), floor=8951))
    items.trim()
    assert items.shown()[0].position == 8951
    items.apply_event(event(range(1, 5000)))  # edits of messages below the floor
    items.trim()
    assert len(items.by_key) == ITEMS_MAX + 50


def test_expired_messages_are_hidden() -> None:
    last = LastMessage(seq=2, sender="ann", time=0, text="gone", expires=10)
    row = Conversation(key="tea", version=1, position=1, row=ConversationRow(conv="tea", role="writer", time=0, last=last))
    *messages, shown = _without_expired([message(1), message(2, expires=10), message(3, expires=11), row], now_ms=10)
    assert [item.position for item in messages] == [1, 3]
    assert isinstance(shown, Conversation)
    assert shown.row.last is None
