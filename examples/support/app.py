"""A shop's support desk: it serves the page, issues tokens, and runs an assistant with scripted answers."""

import hashlib
import http.server
import json
import os
import pathlib
import random
import secrets
import threading
import time
from urllib.parse import parse_qs, quote, unquote, urlsplit

from chatnode import Backend, ChatError, FileStore
from chatnode.models import Button, CurrentMessage, MemberChange, NewConversation, NewMessage

NODES = os.environ.get("NODES", "http://127.0.0.1:7400").split(",")
HERE = pathlib.Path(__file__).parent
ANSWERS = {"parcel": "Parcels leave us within two working days. You get a tracking link by email.", "/hours": "We answer from 9:00 to 17:00 on weekdays."}
OFFER = NewMessage(buttons=[Button(label="Talk to a person", value="person")])

backend = Backend(NODES, secret=os.environ["CHATNODE_AUTH_SECRET"], user="shop")
assistant = backend.as_app("assistant")  # no rate limit applies to the application's role


def answer(question: str) -> str:
    """Stands in for a language model, which words each attempt differently."""
    fact = next((text for topic, text in ANSWERS.items() if topic in question.lower()), "I cannot help with that yet.")
    return f"{random.choice(['Thanks for asking.', 'Good question.', 'Let me see.'])} {fact}"


def reply(question: CurrentMessage, key: str) -> None:
    with assistant.stream(question.conv, OFFER, key=key) as stream:
        if stream.finished:  # by an attempt before a crash
            return
        assistant.typing(question.conv)
        for index, word in enumerate(answer(question.text).split()):
            stream.write(f" {word}" if index else word)
            time.sleep(0.1)  # a language model would take its time here


def hand_over(ticket: str, key: str) -> None:
    members = t"/v1/conversations/{ticket}/members"
    backend.request("POST", members, {"changes": [{"user": "sam", "role": "owner"}], "unread": True}, key=key + "/add")
    assistant.send(ticket, "A colleague will answer here.", key=key).ack()
    backend.request("POST", members, {"changes": [{"user": "assistant", "role": "none"}]}, key=key + "/leave")


def assist(message: CurrentMessage) -> None:
    """Handles a visitor's message. Its requests have keys, so handling it again after a crash repeats nothing."""
    ticket, key = t"/v1/conversations/{message.conv}", f"{message.conv}/{message.seq}/{message.time}"
    status = backend.request("GET", ticket).get("data", {}).get("status")
    if status == "assistant" and message.click == "person":
        hand_over(message.conv, key)
        backend.request("PATCH", ticket, {"data": {"status": "open"}}, key=key + "/open")
    elif status == "assistant" and not message.click:
        reply(message, key)
    elif status == "closed":
        later = backend.request("GET", ticket + t"/entries", query={"after": message.seq})["entries"]
        closed_since = any(entry.get("target") == 1 and '"status":"closed"' in entry.get("text", "") for entry in later)  # settings edit entry 1
        if not closed_since:
            backend.request("PATCH", ticket, {"data": {"status": "open"}}, key=key + "/open")


def follow(state: FileStore) -> None:
    for page in backend.changes(state.read("cursor"), types=["message"], current=True):
        for message in page.messages:
            is_question = message.sender == message.conv and message.conv.startswith("visitor-") and not message.deleted
            while is_question:
                try:
                    assist(message)
                    break
                except ChatError as error:
                    print(message.conv, error)
                    if not error.retryable:  # one ticket must not stop the others
                        break
                    time.sleep(error.retry_after)
        state.write("cursor", page.cursor)


def visit(secret: str, name: str) -> dict[str, str]:
    user = "visitor-" + hashlib.sha256(secret.encode()).hexdigest()[:32]
    name = name[:60] if any(map(str.isalnum, name[:60])) else f"Visitor {user[-4:].upper()}"  # the server rejects an invisible name
    backend.request("PUT", "/v1/profile", {"name": name}, user=user)
    if not backend.request("GET", "/v1/feed", query={"convs": user}, user=user)["rows"]:
        members = [MemberChange(user=member, role="writer") for member in (user, "assistant")]
        backend.request("POST", "/v1/conversations", NewConversation(conv=user, kind="group", policy="all", members=members, data={"status": "assistant"}))
    return {"conv": user, "token": backend.token(user, ttl=600, can=["read", "send", "email"], confined=True)}


class Shop(http.server.BaseHTTPRequestHandler):
    def respond(self, body: str, cookie: str = "") -> None:
        self.send_response(200)
        self.send_header("Content-Type", {".js": "text/javascript", ".css": "text/css"}.get(os.path.splitext(self.path)[1], "text/html") + "; charset=utf-8")
        if cookie:
            self.send_header("Set-Cookie", f"{cookie}; Max-Age=2592000; HttpOnly; SameSite=Strict")
        self.end_headers()
        self.wfile.write(body.encode())

    def do_GET(self) -> None:
        url = urlsplit(self.path)
        file = {"/": "index.html", "/agent": "agent.html", "/agent.js": "dist/agent.js", "/agent.css": "dist/agent.css"}.get(url.path)
        if not file:
            return self.send_error(404)
        name = parse_qs(url.query).get("name")  # stands in for the shop's own sign-in
        self.respond((HERE / file).read_text("utf-8").replace("http://127.0.0.1:7400", NODES[0]), f"name={quote(name[0])}" if name else "")

    def do_POST(self) -> None:
        if self.path in ("/token/sam", "/token/kim"):  # a real shop checks the agent's session first
            return self.respond(backend.token(self.path.removeprefix("/token/"), ttl=600))
        cookies = {name.strip(): unquote(value) for name, _, value in (pair.partition("=") for pair in self.headers.get("Cookie", "").split(";"))}
        secret = cookies.get("visitor") or secrets.token_hex(16)
        self.respond(json.dumps(visit(secret, cookies.get("name", ""))), f"visitor={quote(secret)}")


if __name__ == "__main__":
    for user, name in {"assistant": "Assistant", "shop": "Teapot Market", "sam": "Sam", "kim": "Kim"}.items():
        backend.request("PUT", "/v1/profile", {"name": name}, user=user)
    assistant.request("PUT", "/v1/profile/commands", {"commands": [{"name": "hours", "about": "When people answer"}]})
    state = FileStore(HERE / "state")
    if not state.read("cursor"):  # before the first visitor can write
        state.write("cursor", next(backend.changes()).cursor)
    server = http.server.ThreadingHTTPServer(("127.0.0.1", int(os.environ.get("PORT", "3000"))), Shop)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    print(f"Open http://localhost:{server.server_port}", flush=True)
    follow(state)
