"""A shop's support desk: it serves the page, issues tokens, and runs an assistant with scripted answers."""
import base64, hashlib, hmac, http.client, http.server, itertools, json, os, pathlib, random, secrets, threading, time, urllib.error, urllib.request, uuid
from typing import Any
from urllib.parse import parse_qs, quote, unquote, urlsplit

NODES = os.environ.get("NODES", "http://127.0.0.1:7400").split(",")
SECRET = os.environ["CHATNODE_AUTH_SECRET"].encode()
HERE = pathlib.Path(__file__).parent
ANSWERS = {"parcel": "Parcels leave us within two working days. You get a tracking link by email.", "/hours": "We answer from 9:00 to 17:00 on weekdays."}
OFFER = [{"label": "Talk to a person", "value": "person"}]

def token(user: str, **claims: Any) -> str:
    def encode(data: bytes) -> str:
        return base64.urlsafe_b64encode(data).decode().rstrip("=")
    signed = ".".join(encode(json.dumps(part).encode()) for part in ({"alg": "HS256"}, {"sub": user, "exp": int(time.time()) + 600, **claims}))
    return f"{signed}.{encode(hmac.digest(SECRET, signed.encode(), 'sha256'))}"

def call(user: str, method: str, path: str, body: Any = None, key: str = "") -> Any:
    """Sends a request as a user, and tries the nodes until one answers. All requests with the same key take effect once."""
    once = uuid.uuid5(uuid.NAMESPACE_URL, key) if key else uuid.uuid4()
    for node in itertools.cycle(NODES):
        scope = "admin:app" if user in ("shop", "assistant") else ""  # no rate limit applies to the application's role
        headers = {"Authorization": "Bearer " + token(user, scope=scope), "Idempotency-Key": str(once)}
        request = urllib.request.Request(f"{node}/v1{path}", body and json.dumps(body).encode(), headers, method=method)
        try:
            with urllib.request.urlopen(request, timeout=40) as response:
                return json.loads(response.read() or "{}")
        except urllib.error.HTTPError as error:
            if error.code < 500 and error.code != 429:
                raise
        except (OSError, http.client.HTTPException):
            pass  # that node is down
        time.sleep(0.25)

def answer(question: str) -> str:
    """Stands in for a language model, which words each attempt differently."""
    fact = next((text for topic, text in ANSWERS.items() if topic in question.lower()), "I cannot help with that yet.")
    return f"{random.choice(['Thanks for asking.', 'Good question.', 'Let me see.'])} {fact}"

def stream(ticket: str, question: str, key: str) -> None:
    """Streams an answer. Only the empty message has a key, because the updates differ if a crash makes the assistant begin again."""
    seq = call("assistant", "POST", f"{ticket}/messages", {"more": True}, key)["seq"]
    if not call("assistant", "GET", f"{ticket}/messages?after={seq - 1}&limit=1&current=true")["messages"][0].get("more"):
        return  # an earlier attempt has finished it
    call("assistant", "POST", f"{ticket}/typing")
    words = answer(question).split()
    for count in range(3, len(words), 3):
        time.sleep(0.3)  # a language model would take its time here
        call("assistant", "PATCH", f"{ticket}/messages/{seq}", {"text": " ".join(words[:count]), "more": True})
    call("assistant", "PATCH", f"{ticket}/messages/{seq}", {"text": " ".join(words), "buttons": OFFER})

def add_agent(ticket: str, key: str) -> None:
    body = {"changes": [{"user": "sam", "role": "owner"}]}
    try:
        call("shop", "POST", f"{ticket}/members", {**body, "unread": True}, key)
    except urllib.error.HTTPError as error:
        if error.code != 400:  # the status of `unread` below feature level 9
            raise
        call("shop", "POST", f"{ticket}/members", body, key)

def assist(message: dict[str, Any]) -> None:
    """Handles a visitor's message. Its requests have keys, so handling it again after a crash repeats nothing."""
    ticket, key = f"/conversations/{message['conv']}", f"{message['conv']}/{message['seq']}/{message['time']}"
    status = call("shop", "GET", ticket).get("data", {}).get("status")
    if status == "assistant" and message.get("click") == "person":
        add_agent(ticket, key + "/add")
        call("assistant", "POST", f"{ticket}/messages", {"text": "A colleague will answer here."}, key)  # unread for the agent at any feature level
        call("shop", "POST", f"{ticket}/members", {"changes": [{"user": "assistant", "role": "none"}]}, key + "/leave")
        call("shop", "PATCH", ticket, {"data": {"status": "open"}}, key + "/open")
    elif status == "assistant" and not message.get("click"):
        stream(ticket, message["text"], key)
    elif status == "closed":
        later = call("shop", "GET", f"{ticket}/entries?after={message['seq']}")["entries"]
        closed_since = any(entry.get("target") == 1 and '"status":"closed"' in entry.get("text", "") for entry in later)  # settings edit entry 1
        if not closed_since:
            call("shop", "PATCH", ticket, {"data": {"status": "open"}}, key + "/open")

def follow(saved: pathlib.Path) -> None:
    while True:
        page = call("shop", "POST", "/changes", {"cursor": saved.read_text(), "types": ["message"], "current": True, "wait": "30s"})
        for message in page["messages"]:
            try:
                if message["sender"] == message["conv"] and message["conv"].startswith("visitor-") and not message.get("deleted"):
                    assist(message)
            except urllib.error.HTTPError as error:  # one ticket must not stop the others
                print(message["conv"], error.read().decode())
        saved.with_suffix(".new").write_text(page["cursor"])
        saved.with_suffix(".new").replace(saved)  # a crash never leaves half a file

def visit(secret: str, name: str) -> dict[str, str]:
    user = "visitor-" + hashlib.sha256(secret.encode()).hexdigest()[:32]
    name = name[:60] if any(map(str.isalnum, name[:60])) else f"Visitor {user[-4:].upper()}"  # the server rejects an invisible name
    call(user, "PUT", "/profile", {"name": name})
    if not call(user, "GET", f"/feed?convs={user}")["rows"]:
        members = [{"user": member, "role": "writer"} for member in (user, "assistant")]
        call("shop", "POST", "/conversations", {"conv": user, "kind": "group", "policy": "all", "members": members, "data": {"status": "assistant"}})
    return {"conv": user, "token": token(user, chatnode_can={"confined": ["read", "send", "email"]})}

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
            return self.respond(token(self.path.removeprefix("/token/")))
        cookies = {name.strip(): unquote(value) for name, _, value in (pair.partition("=") for pair in self.headers.get("Cookie", "").split(";"))}
        secret = cookies.get("visitor") or secrets.token_hex(16)
        self.respond(json.dumps(visit(secret, cookies.get("name", ""))), f"visitor={quote(secret)}")

if __name__ == "__main__":
    for user, name in {"assistant": "Assistant", "shop": "Teapot Market", "sam": "Sam", "kim": "Kim"}.items():
        call(user, "PUT", "/profile", {"name": name})
    call("assistant", "PUT", "/profile/commands", {"commands": [{"name": "hours", "about": "When people answer"}]})
    cursor = HERE / "cursor.txt"
    if not cursor.exists():
        cursor.write_text(call("shop", "POST", "/changes")["cursor"])
    server = http.server.ThreadingHTTPServer(("127.0.0.1", int(os.environ.get("PORT", "3000"))), Shop)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    print(f"Open http://localhost:{server.server_port}", flush=True)
    follow(cursor)
