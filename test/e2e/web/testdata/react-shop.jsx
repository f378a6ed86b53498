// A shop that does without threads, and whose server decides who is signed in. With #composer, it shows only a field for a quick message.
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { ChatError } from "@chatnode/client";
import { Chat, ChatConfig, ChatProvider, Composer, useInbox } from "@chatnode/client/react";
import "@chatnode/client/react/style.css";

// The shop styles elements by their names, as many sites do.
const css = `nav, nav ul { display: flex; height: 60px } section { padding: 60px 0 } li { margin: 1em } p { color: silver } span:empty { display: none }
  button, textarea { width: 100%; min-height: 120px; margin: 1em }`;
const features = { threads: false };

async function fetchToken() {
  const response = await fetch("/token.txt");
  if (response.status === 401) throw new ChatError("unauthenticated", "Signed out");
  if (!response.ok) throw new Error("Cannot get a token");
  return response.text();
}

const Badge = () => <b id="badge">{useInbox().rows.length ? "Has conversations" : "No conversations"}</b>;

createRoot(document.getElementById("root")).render(
  <StrictMode>
    <ChatProvider url="http://127.0.0.1:7400" user="ann" token={fetchToken}>
      <style id="shop">{css}</style>
      <main style={{ height: 700 }}>
        <Badge />
        <ChatConfig features={features}>{location.hash === "#composer" ? <Composer conv="quick" /> : <Chat />}</ChatConfig>
      </main>
    </ChatProvider>
  </StrictMode>,
);
