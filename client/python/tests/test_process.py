"""How the synchronous classes behave in a process of their own."""

import signal
import subprocess
import sys
from pathlib import Path

from conftest import backend

from chatnode import FileStore

PRELUDE = """
import os, sys, threading, chatnode
backend = chatnode.Backend(os.environ["CHATNODE_URL"], secret=os.environ["CHATNODE_AUTH_SECRET"])
"""


def python(program: str) -> subprocess.Popen[str]:
    return subprocess.Popen([sys.executable, "-c", PRELUDE + program], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)


def test_ctrl_c_ends_a_bot() -> None:
    program = """
import signal
signal.signal(signal.SIGINT, signal.default_int_handler)  # a test runner in the background passes on that it ignores the signal
def token():
    print("waiting", flush=True)
    threading.Event().wait()
with chatnode.ChatClient(os.environ["CHATNODE_URL"], token, user="bot") as chat:
    list(chat.messages())
"""
    with python(program) as bot:
        assert bot.stdout
        assert bot.stdout.readline() == "waiting\n"
        bot.send_signal(signal.SIGINT)
        assert bot.communicate()[1].endswith("\nKeyboardInterrupt\n")


def test_a_script_delivers_its_last_message() -> None:
    program = """
chat = chatnode.ChatClient(os.environ["CHATNODE_URL"].replace("127.0.0.1", "localhost"), lambda: backend.token("bot"), user="bot")
chat.conversations()
chat.send("last-words", "goodbye")
"""
    backend.request("POST", "/v1/conversations", {"conv": "last-words", "kind": "group"}, user="bot")
    with python(program) as script:
        assert script.communicate()[1] == ""
    assert "goodbye" in str(backend.request("GET", "/v1/conversations/last-words/messages", user="bot"))


def test_an_open_client_does_not_delay_the_exit_after_ctrl_c() -> None:
    program = """
chat = chatnode.ChatClient(os.environ["CHATNODE_URL"], threading.Event().wait, user="bot")
chat.conversations()
chat.send("tea", "hello")
print("sent", flush=True)
raise KeyboardInterrupt
"""
    with python(program) as script:
        assert script.stdout
        assert script.stdout.readline() == "sent\n"  # the time limit is for the exit, and a busy machine starts slowly
        assert script.communicate(timeout=25)[1].endswith("the outbox has stopped with 1 unsent messages: canceled: the client is closed\n")


def test_a_backend_survives_a_fork() -> None:
    program = """
chat = backend.as_app()
backend.request("GET", "/v1/me")
if os.fork() == 0:
    print(backend.request("GET", "/v1/me")["user"])
    try:
        chat.unsent()
    except chatnode.ChatError as error:
        print(error.code)
    sys.exit()
os.wait()
print(backend.request("GET", "/v1/me")["user"])
"""
    with python(program) as server:
        assert server.communicate()[0].split() == ["app", "invalid", "app"]


def test_forked_workers_share_a_store_and_keep_their_writes_when_killed(tmp_path: Path) -> None:
    program = f"""
import asyncio, signal
store = chatnode.FileStore({str(tmp_path)!r})
assert threading.active_count() == 1
async def work(name):
    for number in range(20):
        store.write(f"{{name}}/{{number}}", "value")
        if number % 3 == 0:
            chatnode.FileStore({str(tmp_path)!r}).keys("")
            chatnode._store.rest(store)
for name in range(3):
    if os.fork() == 0:
        asyncio.run(work(name))
        os.kill(os.getpid(), signal.SIGKILL)
for _ in range(3):
    os.wait()
"""
    with python(program) as server:
        assert server.communicate()[1] == ""
    assert len(FileStore(tmp_path).keys("")) == 60
