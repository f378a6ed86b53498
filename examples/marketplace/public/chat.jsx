// The chat page. It gets a token and a conversation from the marketplace's backend, and then talks to chatnode directly.
import { createRoot } from "react-dom/client";
import { ChatConfig, ChatProvider, Conversation, useTimeline } from "@chatnode/client/react";
import "@chatnode/client/react/style.css";

/** Calls the marketplace's backend. The query string stands in for its session cookie. @param {string} path */
async function api(path) {
  const response = await fetch(path + location.search, { method: "POST" });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

/** Only the backend can set the conversation's custom data, so the page can trust it. @param {{conv: string}} props */
function Header({ conv }) {
  const listing = useTimeline(conv).info?.data.listing;
  return <h1 className="chatnode-header" style={{ margin: 0, fontSize: "1.25em" }}>{listing ? `${listing.title} · ${listing.price}` : "Marketplace chat"}</h1>;
}

const root = createRoot(document.querySelector("main"));
try {
  const { server, user, conv } = await api("/api/conversation");
  root.render(
    <ChatProvider url={server} user={user} token={async () => (await api("/api/token")).token}>
      <ChatConfig components={{ Header }}><Conversation conv={conv} /></ChatConfig>
    </ChatProvider>,
  );
} catch (error) {
  root.render(<p role="alert">{error.message}</p>);
}
