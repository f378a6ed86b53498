import { html, useState } from "../ui/view.js";
import { count } from "../lib/format.js";
import { FormDialog } from "../ui/dialog.js";
import { Field } from "../ui/field.js";
import { callAsApp, conversationPath } from "./application.js";
import { Channel } from "./channel.js";
import { action, Card, channelURL, Checkbox, ErrorNote, named, SearchField, table } from "./components.js";
import { Pager, pageSize, usePages, withQuery } from "./paging.js";
import { UserField } from "./pickers.js";

const listsPerPage = 20; // limits the requests for one page if nearly all conversations are direct ones

// Reads a page of all channels and group conversations. The server lists them together with direct conversations, and without titles.
async function readAll(call, cursor) {
  const ids = [];
  let next = cursor;
  for (let i = 0; i < listsPerPage && ids.length < pageSize && (next || !i); i++) {
    const { conversations, page } = await call("GET", withQuery("conversations", { page: next, limit: 2 * pageSize }));
    ids.push(...conversations.filter(({ kind }) => kind !== "direct").map(({ conv }) => conv));
    next = page;
  }
  const skipDeleted = (failure) => (failure.code === "not_found" ? [] : Promise.reject(failure));
  const readOne = (conv) => callAsApp(call, "GET", conversationPath(conv)).catch(skipDeleted);
  const found = await Promise.all(ids.slice(0, 1).map(readOne)); // the first request gets the token for the others
  found.push(...(await Promise.all(ids.slice(1).map(readOne))));
  return { channels: found.flat().sort((a, b) => (a.title ?? a.conv).localeCompare(b.title ?? b.conv)), next };
}

export const Channels = (props) => (props.id ? html`<${Channel} key=${props.id} ...${props} />` : html`<${ChannelList} ...${props} />`);

function ChannelList({ cluster: { call, access }, ask }) {
  const [text, setText] = useState("");
  const [view, setView] = useState("public");
  const [q, full] = [text.trim(), access.may()];
  const views = { public: "Public", default: "Default", ...(full && { all: "All" }) };
  const search = (page) => call("GET", withQuery("channels", { q, page, limit: pageSize, default: view === "default" ? "true" : "" }));
  const pages = usePages((page) => (view === "all" ? readAll(call, page) : search(page)), `${view} ${q}`);
  const { page } = pages;
  const title = (c) => (full ? html`<a href=${channelURL(c.conv)}>${c.title || c.conv}</a>` : c.title || c.conv);
  const type = (c) => (c.kind === "group" ? "Group" : c.default ? "Default channel" : c.kind && !c.open ? "Private channel" : "Public channel");
  const list = table(page?.channels ?? [], [
    ["Channel", (c) => named(title(c), c.conv), "wrap"],
    ["Topic", (c) => c.topic || "–", "lo wrap"],
    ["Type", type],
    ["Members", (c) => count(c.member_count), "r"],
  ]);
  return html`<header class="titled"><h1>Channels</h1><span class="grow"></span>
      ${full && action("Create channel…", () => ask(CreateChannel, { onDone: pages.reload }), "")}</header>
    <p class="soft about">Every user can find and join a public channel. New users are added to the default channels.</p>
    <div class="lookup"><div class="seg" role="group" aria-label="Show">
        ${Object.entries(views).map(([name, label]) => html`<button aria-pressed=${name === view} onClick=${() => setView(name)}>${label}</button>`)}</div>
      ${view !== "all" && html`<${SearchField} placeholder="Name or topic" aria-label="Search channels" maxlength="200" value=${text}
        onInput=${(event) => setText(event.target.value)} />`}</div>
    <${ErrorNote} text=${pages.error} />
    ${page?.partial && html`<p class="note warn" role="status">Some Raft groups did not respond, so channels may be missing.</p>`}
    ${page && html`<${Card}>${page.channels.length ? list : html`<p class="soft" role="status">No results.</p>`}</>`}
    <${Pager} pages=${pages} />`;
}

function CreateChannel({ call, onDone, onClose }) {
  const [title, setTitle] = useState("");
  const [owner, setOwner] = useState("");
  const [listed, setListed] = useState(true);
  const [conv] = useState(() => `c-${crypto.getRandomValues(new BigUint64Array(1))[0].toString(36)}`); // the same for a retry
  const create = () => callAsApp(call, "POST", "/v1/conversations", {
    conv, kind: "channel", title: title.trim(), policy: "all", ...(listed && { listed }), members: [{ user: owner.trim(), role: "owner" }],
  });
  return html`<${FormDialog} title="Create a channel" button="Create channel" onClose=${onClose} run=${() => create().then(onDone)}>
    <${Field} id="title" label="Name" required autofocus autocomplete="off" dir="auto" value=${title} onInput=${(event) => setTitle(event.target.value)} />
    <${UserField} call=${call} label="Owner" value=${owner} onType=${setOwner} />
    <${Checkbox} label="Public: every user can find, read and join it" checked=${listed} onToggle=${setListed} /></>`;
}
