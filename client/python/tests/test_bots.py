"""Receiving all messages, and streaming answers."""

import itertools
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor, wait

import msgspec
import pytest
from conftest import URL, backend, fresh, group, set_role, texts, until

from chatnode import ChatClient, MemoryStore, RejectedError
from chatnode.models import Button, CurrentMessage, Message, NewMessage


class Bot:
    """A client whose loop over its messages has begun, so that it receives everything that a test sends."""

    def __init__(self, client: ChatClient, ann: ChatClient) -> None:
        self.messages: Iterator[CurrentMessage] = client.messages()
        self.lobby = ann.direct(str(client.user))
        with ThreadPoolExecutor() as pool:  # nothing shows when the loop has begun, except that a message arrives
            first = pool.submit(next, self.messages)
            while not wait([first], timeout=0.05).done:
                ann.send(self.lobby, "hello").ack()
        ann.send(self.lobby, "ready").ack()
        assert "ready" in (message.text for message in self.messages)

    def receive(self, count: int) -> list[str]:
        return [message.text for message in itertools.islice(self.messages, count)]


def test_a_bot_misses_nothing_across_a_restart_and_a_burst(ann: ChatClient) -> None:
    user, store = fresh("bot"), MemoryStore()
    key = backend.request("POST", "/v1/admin/users", {"user": user, "bot": True})["key"]
    with ChatClient(URL, key + "\n", store=store) as first:
        assert first.request("GET", "/v1/me")["user"] == first.user == user
        conv = group(ann, first)
        ann.send(conv, "before the first start").ack()
        Bot(first, ann)
    burst = [str(number) for number in range(250)]
    for text in burst:
        delivery = ann.send(conv, text)
    delivery.ack()
    with ChatClient(URL, key, store=store) as second:
        received = [message.text for message in itertools.islice(second.messages(), len(burst) + 1)]
    received.remove("ready")  # the first loop ended while it was handling this message
    assert received == burst


def test_a_bot_gets_only_what_was_written_since_it_joined(ann: ChatClient, bob: ChatClient) -> None:
    bot, conv = Bot(bob, ann), group(ann)
    for attempt in ("first", "second", "third"):
        ann.send(conv, "an old command").ack()
        set_role(ann, conv, bob, "writer")
        ann.send(conv, attempt).ack()
        bob.send(conv, "its own greeting must not hide the command").ack()
        assert bot.receive(1) == [attempt]
        set_role(ann, conv, bob, "none")
        if attempt == "first":  # the bot notices this removal, but the next one only after it has been added again
            ann.send(bot.lobby, "still there?").ack()
            assert bot.receive(1) == ["still there?"]


def test_a_bot_gets_clicks_and_finished_answers_but_no_edits(ann: ChatClient, bob: ChatClient, conv: str) -> None:
    bot = Bot(bob, ann)
    offer = bob.send(conv, NewMessage(text="Deploy?", buttons=[Button(label="Yes", value="yes")])).ack()
    unrelated = ann.send(conv, "root").ack()
    assert bot.receive(1) == ["root"]
    ann.send(conv, NewMessage(text="in an unfollowed thread", target=unrelated.seq, only="thread")).ack()
    assert bot.receive(1) == ["in an unfollowed thread"]
    ann.edit(conv, unrelated.seq, "edited")
    ann.delete(conv, ann.send(conv, "deleted").ack().seq)
    with ann.stream(conv, key="answer") as answer:
        ann.send(conv, NewMessage(text="Yes", target=offer.seq, click="yes")).ack()
        assert next(bot.messages).click == "yes"
        answer.write("whole text")
    assert bot.receive(1) == ["whole text"]


def test_a_stream_combines_its_writes(ann: ChatClient, bob: ChatClient, conv: str) -> None:
    ann.send(conv, "first")
    fields = NewMessage(content_type="text/markdown", data={"model": 7}, mentions=[str(bob.user)], buttons=[Button(label="More", value="more")])
    with bob.timeline(conv) as view, ann.stream(conv, fields) as answer:
        answer.write("start")
        until(view, lambda state: any(isinstance(item, Message) and item.more for item in state.items))
        for _ in range(500):
            answer.write(".")
    page = backend.request("GET", t"/v1/conversations/{conv}/entries", query={"current": True})
    assert texts(conv) == ["first", "start" + "." * 500]
    assert page["head"] < 50
    assert page["messages"][1].items() >= msgspec.json.decode(msgspec.json.encode(fields)).items()
    assert not page["messages"][1].keys() & {"more", "edited"}


@pytest.mark.parametrize("key", [None, "question"])
@pytest.mark.parametrize("failure", [RuntimeError, KeyboardInterrupt])
def test_a_stream_is_finished_if_its_producer_fails(ann: ChatClient, conv: str, key: str | None, failure: type[BaseException]) -> None:
    def produce() -> None:
        with ann.stream(conv, key=key) as answer:
            answer.write("half")
            raise failure

    with pytest.raises(failure):
        produce()
    [message] = backend.request("GET", t"/v1/conversations/{conv}/entries", query={"current": True})["messages"]
    assert (message["text"], message.get("more")) == ("half", None)


def test_a_stream_with_a_key_continues_after_a_crash(ann: ChatClient, conv: str) -> None:
    ann.send(conv, NewMessage(more=True), key="question").ack()  # all that a crashed attempt has sent
    for text, finished_earlier in (("second attempt", False), ("third attempt", True)):
        with ann.stream(conv, key="question") as answer:
            assert answer.finished == finished_earlier
            answer.write(text)
    assert texts(conv) == ["second attempt"]


def test_an_empty_stream_sends_nothing(ann: ChatClient, conv: str) -> None:
    with ann.stream(conv) as answer:
        answer.write(" ")
    assert texts(conv) == []


def test_a_stream_that_grows_too_long_is_finished(ann: ChatClient, conv: str) -> None:
    with pytest.raises(RejectedError, match="too_large"), ann.stream(conv, key="long") as answer:
        answer.write("x" * 200_000)
    [message] = backend.request("GET", t"/v1/conversations/{conv}/entries", query={"current": True})["messages"]
    assert not message.get("more")


def test_a_producer_learns_that_its_message_was_deleted(ann: ChatClient, conv: str) -> None:
    def produce() -> None:
        with ann.stream(conv, key="deleted") as answer:
            ann.delete(conv, answer.seq)
            while True:
                answer.write(".")

    with pytest.raises(RejectedError):
        produce()
