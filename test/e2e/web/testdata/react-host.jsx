// An application that is more than a chat: it has its own styles, a dialog around the kit, and a form that precedes the sign-in.
import { StrictMode, useEffect, useState } from "react";
import { createRoot } from "react-dom/client";
import { Chat, ChatConfig, ChatProvider, Message, useInbox } from "@chatnode/client/react";
import "@chatnode/client/react/style.css";

const css = "@layer utilities { .offer { padding: 16px; background: green; color: white } }";
const components = { Message: (props) => <><Message {...props} /><button className="offer">Accept</button></> };

/** Listens for Escape as Radix does: before React, on the document. */
function Dialog({ children }) {
  const [open, setOpen] = useState(true);
  useEffect(() => {
    const close = (event) => event.key === "Escape" && !event.defaultPrevented && setOpen(false);
    document.addEventListener("keydown", close, true);
    return () => document.removeEventListener("keydown", close, true);
  }, []);
  return open ? <div style={{ height: 600 }}>{children}</div> : <p>The dialog is closed</p>;
}

const Badge = () => <b id="badge">{useInbox().rows.length ? "Has conversations" : "No conversations"}</b>;

function App() {
  const [user, setUser] = useState();
  return (
    <ChatProvider url="http://127.0.0.1:7400" user={user} token={async () => (await fetch(`/token.txt?user=${user}`)).text()}>
      <main>
        <style>{css}</style>
        <input id="address" aria-label="Address" />
        <button onClick={() => setUser(user ? undefined : "ann")}>{user ? "Sign out" : "Sign in"}</button>
        <Badge />
        <Dialog><ChatConfig components={components}><Chat conv="host" /></ChatConfig></Dialog>
      </main>
    </ChatProvider>
  );
}

createRoot(document.getElementById("root")).render(<StrictMode><App /></StrictMode>);
