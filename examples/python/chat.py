"""A terminal chat: it sends each line of its input to a conversation, and prints that conversation's messages."""

import os
import sys
import threading

from chatnode import ChatClient, FileStore, View
from chatnode.models import Message, SystemMessage


def show(timeline: View[Message | SystemMessage]) -> None:
    printed: set[str] = set()
    for state in timeline:
        messages = [item for item in state.items if isinstance(item, Message) and not item.more]
        lines = [f"{message.seq} {state.names.get(message.sender, message.sender)}: {'(deleted)' if message.deleted else message.text}" for message in messages]
        for line in lines:
            if line not in printed:  # an edited message is printed again
                print("".join(char if char.isprintable() else " " for char in line), flush=True)  # others' text must not control the terminal
        printed = set(lines)
        if state.error:
            print("The conversation is not available:", state.error, file=sys.stderr)


if len(sys.argv) != 2 or not {"NODE", "TOKEN"} <= os.environ.keys():
    sys.exit("usage: NODE=URL TOKEN=TOKEN python3 chat.py CONVERSATION")
with ChatClient(os.environ["NODE"], os.environ["TOKEN"], store=FileStore("data/python-chat")) as chat:
    threading.Thread(target=show, args=[chat.timeline(sys.argv[1])], daemon=True).start()
    for text in sys.stdin:
        if text.strip():
            chat.send(sys.argv[1], text.rstrip("\n"))
