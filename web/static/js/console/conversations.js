import { html, useState } from "../ui/view.js";
import { count, exactTime } from "../lib/format.js";
import { facts, SearchField, styled } from "./components.js";

const kinds = { direct: "Direct message", group: "Group", channel: "Channel" };

export function Conversations({ cluster }) {
  const [id, setId] = useState("");
  const [found, setFound] = useState(null);
  const [error, setError] = useState(null);
  const submit = async (event) => {
    event.preventDefault();
    setError(null);
    try {
      setFound(await cluster.call("GET", `conversations/${encodeURIComponent(id.trim())}`));
    } catch (failure) {
      setFound(null);
      setError(failure.code === "not_found" ? "No conversation has this ID." : failure.message);
    }
  };
  const about = found && facts({
    Kind: kinds[found.kind],
    Entries: count(found.head),
    Messages: count(found.msg_no),
    "Last entry": exactTime(found.time),
    "Raft group": `${found.group}, slot ${count(found.slot)}`,
    Leader: found.leader || "none",
    Root: styled("mono", found.root.match(/.{8}/g).join(" ")),
  });
  return html`<h1>Conversations</h1><p class="soft about">Look up the location and size of a conversation. This page shows no messages.</p>
    <form class="lookup" onSubmit=${submit}><${SearchField} placeholder="Conversation ID" aria-label="Conversation ID"
      value=${id} onInput=${(event) => setId(event.target.value)} required /><button class="btn">Look up</button></form>
    ${error && html`<p role="alert">${error}</p>`}
    ${found && html`<section class="card one"><h2>${found.conv}</h2>${about}</section>`}`;
}
