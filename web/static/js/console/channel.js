// The page of one channel or group conversation: its visibility and its members. It shows no messages.
import { html, useEffect, useState } from "../ui/view.js";
import { errorText } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { FormDialog } from "../ui/dialog.js";
import { callAsApp, conversationPath } from "./application.js";
import { action, Card, Choice, Command, ErrorNote, facts, ltr, named, SearchField, table } from "./components.js";
import { guestTag } from "./guest-tag.js";
import { Pager, pageSize, usePages, withQuery } from "./paging.js";
import { UserField } from "./pickers.js";

const roles = { reader: t("common.readOnly"), writer: t("common.member"), admin: t("common.admin"), owner: t("common.owner") };

async function readChannel(call, conv) {
  const [info, defaults] = await Promise.all([callAsApp(call, "GET", conversationPath(conv)), call("GET", "channels?default=true&limit=50")]);
  return { ...info, title: info.title || conv, default: defaults.channels.some((c) => c.conv === conv) };
}

const archiveLabel = (archived) => (archived ? t("channels.restore") : t("channels.archive"));

const changeMember = (call, conv, user, role) => callAsApp(call, "POST", `${conversationPath(conv)}/members`, { changes: [{ user, role }] });

export function Channel({ cluster: { call }, id: conv, ask }) {
  const [channel, setChannel] = useState(null);
  const [error, setError] = useState(null);
  const read = () => readChannel(call, conv).then(setChannel, (failure) =>
    setError(failure.code === "not_found" ? t("consoleChannels.notFound") : errorText(failure)));
  useEffect(() => void read(), []);
  if (!channel) return html`<h1>${ltr(conv)}</h1><${ErrorNote} text=${error} />`;
  const step = (text, Dialog) => action(text, () => ask(Dialog, { channel, onDone: read }), "");
  const unlisted = channel.open ? t("consoleChannels.unlisted") : t("consoleChannels.private");
  const about = facts([
    [t("consoleChannels.id"), ltr(conv)],
    channel.topic && [t("consoleChannels.topic"), html`<bdi>${channel.topic}</bdi>`],
    [t("consoleChannels.visibility"), channel.listed ? t("consoleChannels.public") : unlisted],
    channel.archived && [t("console.status"), t("list.archivedChannel")],
    [t("consoleChannels.defaultChannel"), channel.default ? t("console.yes") : t("console.no")],
  ]);
  return html`<header class="titled"><h1 class="wrap" dir="auto">${channel.title}</h1><span class="grow"></span>
      ${channel.kind === "channel" && channel.members_max && step(`${archiveLabel(channel.archived)}…`, SetArchived)}
      ${channel.listed && !channel.archived &&
        step(channel.default ? t("consoleChannels.unsetDefaultAction") : t("consoleChannels.setDefaultAction"), SetDefault)}
      ${channel.kind === "channel" && step(channel.listed ? t("consoleChannels.makePrivateAction") : t("consoleChannels.makePublicAction"), SetListed)}</header>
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
    [t("common.member"), (m) => named(m.name, m.user, guestTag(m.guest)), "wrap"],
    [t("console.role"), (m) => (m.guest && m.role === "writer" ? t("people.guest") : (roles[m.role] ?? m.role))],
    [t("console.status"), (m) => (m.disabled ? t("consoleUsers.disabled") : m.invited ? t("consoleChannels.notRegistered") : t("console.active")), "lo"],
    ["", (m) => [
      step(t("consoleUsers.changeRoleAction"), SetRole, m, t("consoleChannels.changeRoleOf", { user: m.user })),
      step(t("console.removeAction"), Remove, m, t("consoleChannels.removeLabel", { user: m.user })),
    ], "r acts"],
  ], (m) => !!m.disabled);
  return html`<div class="lookup"><${SearchField} placeholder=${t("consoleUsers.searchByName")} aria-label=${t("consoleChannels.searchMembers")}
        maxlength="200" value=${text} onInput=${(event) => setText(event.target.value)} />
      ${page && html`<span class="soft">${t("common.memberCount", { count: page.member_count })}</span>`}
      <span class="grow"></span>${step(t("consoleChannels.addMemberAction"), SetRole)}</div>
    <${ErrorNote} text=${pages.error} />
    ${page?.partial && html`<p class="soft" role="status">${t("common.moreMatches")}</p>`}
    ${ownerless && html`<p class="note warn" role="status">${t("consoleChannels.ownerless")}</p>`}
    ${page && html`<${Card}>${page.members.length ? list : html`<p class="soft" role="status">${t("common.noResults")}</p>`}</>`}
    <${Pager} pages=${pages} />`;
}

// Changes the role of the member `user`, or adds a member if there is no `user`.
function SetRole({ call, channel: { conv }, user, role: had, guest, onDone, onClose }) {
  const [typed, setTyped] = useState("");
  const [role, setRole] = useState(had ?? "writer");
  const who = user ?? typed.trim();
  return html`<${FormDialog} title=${user ? t("consoleUsers.changeRoleTitle", { user }) : t("consoleChannels.addMemberTitle")}
    button=${user ? t("common.save") : t("common.add")} disabled=${role === had} onClose=${onClose}
    run=${() => changeMember(call, conv, who, role).then(onDone)}>
    ${!user && html`<${UserField} call=${call} label=${t("consoleUsers.user")} autofocus value=${typed} onType=${setTyped} />`}
    ${guest && html`<p>${t("conversation.withGuest", { name: user })}</p>`}
    <${Choice} id="role" label=${t("console.role")} options=${roles} value=${role} onChoose=${setRole} />
    <${Command}>channel set-member ${conv} ${who || "USER"} --role ${role}</></>`;
}

const Remove = ({ call, channel: { conv, title }, user, role, onDone, onClose }) =>
  html`<${FormDialog} title=${t("consoleChannels.removeTitle", { user })} button=${t("common.remove")} danger onClose=${onClose}
    run=${() => changeMember(call, conv, user, "none").then(onDone)}>
    <p>${t("consoleChannels.removeEffect", { user, title })}</p>
    ${role === "owner" && html`<p>${t("consoleChannels.removeOwnerWarning")}</p>`}
    <${Command}>channel remove-member ${conv} ${user}</></>`;

const SetDefault = ({ call, channel: { conv, title, default: was }, onDone, onClose }) =>
  html`<${FormDialog} title=${was ? t("consoleChannels.unsetDefaultTitle", { title }) : t("consoleChannels.setDefaultTitle", { title })}
    button=${was ? t("common.remove") : t("consoleChannels.setDefault")} onClose=${onClose}
    run=${() => call("POST", "channels/default", { conv, default: !was }).then(onDone)}>
    <p>${was ? t("consoleChannels.unsetDefaultEffect") : t("consoleChannels.setDefaultEffect")}</p>
    <${Command}>channel default ${conv}${was && " --off"}</></>`;

const SetListed = ({ call, channel: { conv, title, listed: was }, onDone, onClose }) =>
  html`<${FormDialog} title=${was ? t("consoleChannels.makePrivateTitle", { title }) : t("consoleChannels.makePublicTitle", { title })}
    button=${was ? t("consoleChannels.makePrivate") : t("consoleChannels.makePublic")} danger=${!was}
    onClose=${onClose} run=${() => call("POST", "channels/listed", { conv, listed: !was }).then(onDone)}>
    <p>${was ? t("consoleChannels.makePrivateEffect") : t("consoleChannels.makePublicEffect")}</p>
    <${Command}>channel publish ${conv} ${was ? "--off" : "--yes"}</></>`;

const SetArchived = ({ call, channel: { conv, title, archived: was }, onDone, onClose }) =>
  html`<${FormDialog} title=${was ? t("channels.restoreTitle", { title }) : t("channels.archiveTitle", { title })} button=${archiveLabel(was)} danger=${!was}
    onClose=${onClose} run=${() => callAsApp(call, "PATCH", conversationPath(conv), { archived: !was }).then(onDone)}>
    ${!was && html`<p>${t("channels.archiveEffect")}</p>`}
    <${Command}>channel archive ${conv}${was && " --off"}</></>`;
