// The agents' page: the open tickets, with buttons that hand one over or close it.
import { useState } from "react";
import { createRoot } from "react-dom/client";
import { Chat, ChatConfig, ChatProvider, Header, useChat, useName } from "@chatnode/client/react";
import "@chatnode/client/react/style.css";

const user = new URLSearchParams(location.search).get("user") ?? "sam";
const colleague = user === "sam" ? "kim" : "sam";
const fetchToken = async () => (await fetch(`/token/${user}`, { method: "POST" })).text();

/** @param {import("@chatnode/client/react").HeaderProps} props */
function TicketHeader(props) {
  const { conv, onBack } = props;
  const chat = useChat();
  const name = useName(colleague);
  const [failure, setFailure] = useState("");
  const handOver = async () => {
    await chat.members(conv, [{ user: colleague, role: "owner" }], { unread: true });
    await chat.members(conv, [{ user, role: "none" }]);
  };
  const close = () => chat.alter(conv, { data: { status: "closed" } });
  const backToList = () => {
    onBack?.();
    document.querySelector("h1").focus(); // the pressed button disappears with the ticket
  };
  const button = (/** @type {string} */ label, /** @type {() => Promise<unknown>} */ action) => (
    <button className="chatnode-button" onClick={() => action().then(backToList, (error) => setFailure(error.message))}>{label}</button>
  );
  return (
    <>
      <Header {...props} />
      <div className="chatnode-buttons" style={{ padding: 8 }}>
        <span role="alert">{failure}</span>{button(`Hand to ${name}`, handOver)}{button("Close ticket", close)}
      </div>
    </>
  );
}

createRoot(document.querySelector("main")).render(
  <ChatProvider url="http://127.0.0.1:7400" user={user} token={fetchToken}>
    <h1 className="chatnode-hidden" tabIndex={-1}>Tickets</h1>
    <ChatConfig components={{ Header: TicketHeader }} features={{ newConversation: false, threads: false }}>
      <Chat filter={{ data: { status: "open" } }} />
    </ChatConfig>
  </ChatProvider>,
);
