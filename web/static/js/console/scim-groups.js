import { html, useEffect, useState } from "../ui/view.js";
import { count, plural } from "../lib/format.js";
import { FormDialog } from "../ui/dialog.js";
import { action, Card, channelURL, Command, ErrorNote, named, SearchField, styled, table } from "./components.js";
import { Pager, pageSize, usePages, withQuery } from "./paging.js";
import { ChannelField } from "./pickers.js";

const pendingEvery = 1000; // ms

function syncStatus({ pending, banned, over_limit: overLimit, last_owner: lastOwner }) {
  if (pending) return styled("soft", "Synchronizing…");
  const problems = [
    overLimit && `The channel is full: ${plural(overLimit, "user")} could not be added.`,
    banned && `Banned and not added: ${plural(banned, "user")}.`,
    lastOwner && "The only owner has left the group. Choose another owner.",
  ].filter(Boolean);
  return problems.length ? styled("warnt", problems.join(" ")) : styled("soft", "Up to date");
}

export function SCIMGroups({ cluster: { call, access }, ask }) {
  const [text, setText] = useState("");
  const [q, full] = [text.trim(), access.may()];
  const pages = usePages((page) => call("GET", withQuery("scim/groups", { q, page, limit: pageSize })), q);
  const { page, reload } = pages;
  useEffect(() => {
    if (!page?.groups.some((g) => g.mappings.some((m) => m.pending))) return undefined;
    const timer = setTimeout(reload, pendingEvery);
    return () => clearTimeout(timer);
  }, [page]);
  const mapping = (group) => (m) => html`<li>${full ? html`<a href=${channelURL(m.conv)}>${m.conv}</a>` : html`<span>${m.conv}</span>`}${syncStatus(m)}
    ${full && action("Unmap…", () => ask(Unmap, { group, conv: m.conv, onDone: reload }), "bare", `Unmap ${group.name} from ${m.conv}`)}</li>`;
  const list = table(page?.groups ?? [], [
    ["Group", (g) => named(g.name, g.provider), "wrap"],
    ["Members", (g) => count(g.members), "lo"],
    ["Channels", (g) => (g.mappings.length ? html`<ul class="mappings">${g.mappings.map(mapping(g))}</ul>` : "–"), "wrap"],
    ["", (group) => full && action("Map…", () => ask(MapGroup, { group, onDone: reload }), "bare", `Map ${group.name} to a channel`), "r"],
  ]);
  const none = q ? "No results." : "No identity provider has provisioned a group yet. Turn on group provisioning at your provider.";
  return html`<h1>SCIM groups</h1>
    <p class="soft about">Map a group from your identity provider to a channel, and the members of the group are added and removed automatically.</p>
    <div class="lookup"><${SearchField} placeholder="Group name" aria-label="Search SCIM groups" maxlength="200" value=${text}
      onInput=${(event) => setText(event.target.value)} /></div>
    <${ErrorNote} text=${pages.error} />
    ${page && html`<${Card}>${page.groups.length ? list : html`<p class="soft" role="status">${none}</p>`}</>`}
    <${Pager} pages=${pages} />`;
}

function MapGroup({ call, group, onDone, onClose }) {
  const [conv, setConv] = useState("");
  return html`<${FormDialog} title="Map ${group.name} to a channel" button="Map" onClose=${onClose}
    run=${() => call("POST", "scim/map", { group: group.id, conv: conv.trim() }).then(onDone)}>
    <${ChannelField} call=${call} label="Channel" autofocus value=${conv} onType=${setConv} />
    <p>The members of the group are added to the channel, and stay in it for as long as they are in the group.</p>
    <${Command}>scim map ${group.id} ${conv.trim() || "CHANNEL"}</></>`;
}

const Unmap = ({ call, group, conv, onDone, onClose }) =>
  html`<${FormDialog} title="Unmap ${group.name} from ${conv}?" button="Unmap" danger onClose=${onClose}
    run=${() => call("POST", "scim/unmap", { group: group.id, conv }).then(onDone)}>
    <p>The users whom this mapping added are removed from the channel, unless they are in another mapped group.</p>
    <${Command}>scim unmap ${group.id} ${conv}</></>`;
