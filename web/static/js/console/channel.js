// The page of one channel or group conversation: its visibility and its members. It shows no messages.
import { html, useEffect, useState } from "../ui/view.js";
import { plural } from "../lib/format.js";
import { FormDialog } from "../ui/dialog.js";
import { callAsApp, conversationPath } from "./application.js";
import { action, Card, Choice, Command, ErrorNote, facts, named, SearchField, table } from "./components.js";
import { Pager, pageSize, usePages, withQuery } from "./paging.js";
import { UserField } from "./pickers.js";

const roles = { reader: "Read-only", writer: "Member", admin: "Admin", owner: "Owner" };

async function readChannel(call, conv) {
  const [info, defaults] = await Promise.all([callAsApp(call, "GET", conversationPath(conv)), call("GET", "channels?default=true&limit=50")]);
  return { ...info, title: info.title || conv, default: defaults.channels.some((c) => c.conv === conv) };
}

const changeMember = (call, conv, user, role) => callAsApp(call, "POST", `${conversationPath(conv)}/members`, { changes: [{ user, role }] });

export function Channel({ cluster: { call }, id: conv, ask }) {
  const [channel, setChannel] = useState(null);
  const [error, setError] = useState(null);
  const read = () => readChannel(call, conv).then(setChannel, (failure) =>
    setError(failure.code === "not_found" ? "This conversation does not exist." : failure.message));
  useEffect(() => void read(), []);
  if (!channel) return html`<h1>${conv}</h1><${ErrorNote} text=${error} />`;
  const step = (text, Dialog) => action(text, () => ask(Dialog, { channel, onDone: read }), "");
  const about = facts({
    ID: conv,
    ...(channel.topic && { Topic: channel.topic }),
    Visibility: channel.listed ? "Public" : channel.open ? "Public, but not in the directory" : "Private",
    "Default channel": channel.default ? "Yes" : "No",
  });
  return html`<header class="titled"><h1 class="wrap" dir="auto">${channel.title}</h1><span class="grow"></span>
      ${channel.listed && step(channel.default ? "Remove from defaults…" : "Make default…", SetDefault)}
      ${channel.kind === "channel" && step(channel.listed ? "Make private…" : "Make public…", SetListed)}</header>
    <${ErrorNote} text=${error} /><section class="card">${about}</section>
    <${Members} call=${call} channel=${channel} ask=${ask} />`;
}

function Members({ call, channel, ask }) {
  const [text, setText] = useState("");
  const read = async (cursor) => {
    const offset = Number(cursor);
    const page = await callAsApp(call, "GET", withQuery(`${conversationPath(channel.conv)}/members`, { q: text.trim(), offset, limit: pageSize }));
    return { ...page, next: offset + pageSize < page.matches ? String(offset + pageSize) : undefined };
  };
  const pages = usePages(read, text.trim());
  const { page, reload } = pages;
  const step = (text, Dialog, member, label) => action(text, () => ask(Dialog, { channel, ...member, onDone: reload }), member ? "bare" : "", label);
  // Owners are listed first.
  const ownerless = page && !text.trim() && pages.number === 1 && !page.members.some((m) => m.role === "owner" && !m.disabled);
  const list = table(page?.members ?? [], [
    ["Member", (m) => named(m.name, m.user), "wrap"],
    ["Role", (m) => roles[m.role]],
    ["Status", (m) => (m.disabled ? "Disabled" : m.invited ? "Not registered" : "Active"), "lo"],
    ["", (m) => [step("Change role…", SetRole, m, `Change role of ${m.user}`), step("Remove…", Remove, m, `Remove ${m.user}`)], "r acts"],
  ], (m) => !!m.disabled);
  return html`<div class="lookup"><${SearchField} placeholder="Name or username" aria-label="Search members" maxlength="200" value=${text}
        onInput=${(event) => setText(event.target.value)} />
      ${page && html`<span class="soft">${plural(page.member_count, "member")}</span>`}<span class="grow"></span>${step("Add member…", SetRole)}</div>
    <${ErrorNote} text=${pages.error} />
    ${ownerless && html`<p class="note warn" role="status">This conversation has no active owner. Make a member an owner.</p>`}
    ${page && html`<${Card}>${page.members.length ? list : html`<p class="soft" role="status">No results.</p>`}</>`}
    <${Pager} pages=${pages} />`;
}

// Changes the role of the member `user`, or adds a member if there is no `user`.
function SetRole({ call, channel: { conv }, user, role: had, onDone, onClose }) {
  const [typed, setTyped] = useState("");
  const [role, setRole] = useState(had ?? "writer");
  const who = user ?? typed.trim();
  return html`<${FormDialog} title=${user ? `Change the role of ${user}` : "Add a member"} button=${user ? "Save" : "Add"} disabled=${role === had}
    onClose=${onClose} run=${() => changeMember(call, conv, who, role).then(onDone)}>
    ${!user && html`<${UserField} call=${call} label="User" autofocus value=${typed} onType=${setTyped} />`}
    <${Choice} id="role" label="Role" options=${roles} value=${role} onChoose=${setRole} />
    <${Command}>channel set-member ${conv} ${who || "USER"} --role ${role}</></>`;
}

const Remove = ({ call, channel: { conv, title }, user, role, onDone, onClose }) =>
  html`<${FormDialog} title="Remove ${user}?" button="Remove" danger onClose=${onClose} run=${() => changeMember(call, conv, user, "none").then(onDone)}>
    <p>${user} will no longer be a member of ${title}. Their messages remain.</p>
    ${role === "owner" && html`<p>This member is an owner. Make sure that another owner remains.</p>`}
    <${Command}>channel remove-member ${conv} ${user}</></>`;

const SetDefault = ({ call, channel: { conv, title, default: was }, onDone, onClose }) =>
  html`<${FormDialog} title=${was ? `Remove ${title} from the default channels?` : `Make ${title} a default channel?`}
    button=${was ? "Remove" : "Make default"} onClose=${onClose} run=${() => call("POST", "channels/default", { conv, default: !was }).then(onDone)}>
    <p>${was ? "New users are no longer added to it. Its members stay." : "New users are added to it automatically. Existing users are not added."}</p>
    <${Command}>channel default ${conv}${was && " --off"}</></>`;

const SetListed = ({ call, channel: { conv, title, listed: was }, onDone, onClose }) =>
  html`<${FormDialog} title=${was ? `Make ${title} private?` : `Make ${title} public?`} button=${was ? "Make private" : "Make public"} danger=${!was}
    onClose=${onClose} run=${() => call("POST", "channels/listed", { conv, listed: !was }).then(onDone)}>
    <p>${was ? "Only its members can read it, and it leaves the directory." : "Every user can join it and read all its messages, including earlier ones."}</p>
    <${Command}>channel publish ${conv} ${was ? "--off" : "--yes"}</></>`;
