// The panel about a conversation: its members, and what the user has set for it.
import { html, useEffect, useRef, useState } from "../ui/view.js";
import { mayChangeSettings, mayInvite, mayModerate, maySetTopic, owns } from "../../sdk/access.js";
import { PictureEditor } from "../attachments/optional.js";
import { NameHint } from "../channels/name-hint.js";
import { visibilityOf } from "../channels/visibility.js";
import { explain } from "../encryption/error-messages.js";
import { Encryption } from "../encryption/loader.js";
import { errorText, UserError } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { InviteDialog } from "../invitations/invite-dialog.js";
import { count, spanName } from "../lib/format.js";
import { useChanges } from "../lib/observable.js";
import { RoomAvatar } from "../list/conversation-row.js";
import { plain } from "../messages/markdown.js";
import { Moderation } from "../moderation/loader.js";
import { NotifyRow } from "../notifications/conversation-menu.js";
import { InCommon, Profile } from "../people/profile.js";
import { UserPicker } from "../people/user-picker.js";
import { addressOf } from "../shell/links.js";
import { FormDialog } from "../ui/dialog.js";
import { Field } from "../ui/field.js";
import { Icon } from "../ui/icons.js";
import { Panel } from "../ui/panel.js";
import { Switch } from "../ui/switch.js";
import { AccessFields } from "./access-fields.js";
import { MemberLimit } from "./member-limit.js";
import { Members } from "./members.js";
import { countExpiring } from "./retention.js";
import { findRole, roleForNewMembers, setRole } from "./roles.js";
import { WebhooksDialog } from "./webhooks-dialog.js";

const days = 864e5;
const keptFor = [365 * days, 90 * days, 30 * days, 7 * days, days];
const slowFor = [5e3, 10e3, 30e3, 6e4, 3e5, 36e5]; // ms

const Row = ({ icon, text, n, bad, onClick }) => html`<li><button class=${bad ? "rowb bad" : "rowb"} onClick=${onClick}>
  <${Icon} name=${icon} /><span class="grow">${text}</span>${n > 0 && html`<span class="soft num">${count(n)}</span>`}</button></li>`;

const Restrictions = (props) => html`<${Moderation} part="RestrictionsDialog" ...${props} />`;

export function DetailsPanel({ model, room, go, onClose }) {
  useChanges(model, room, model.people);
  const [Over, setOver] = useState(null); // the dialog that is open
  const opens = (dialog) => () => setOver(() => dialog);
  const [failure, setFailure] = useState(null);
  useEffect(() => void (room.direct || room.loadInfo()), [room]);
  const { info, row } = room;
  const title = model.title(room);
  const about = room.saved ? t("details.savedAbout") : info?.topic;
  const person = room.direct && !room.saved;
  const joined = !info?.non_member;
  const channel = (info?.kind ?? row.kind) === "channel";
  const edits = mayChangeSettings(room);
  const set = (settings) => room.set(settings).catch((error) => setFailure(errorText(error)));
  const hero = html`<div class="hero"><${RoomAvatar} model=${model} room=${room} size="xl" />
    <h3 dir="auto">${title}</h3>
    ${about && html`<div class="soft" dir="auto">${plain(about, () => [], false)}</div>`}
    ${info?.retention_ms > 0 && html`<p class="soft">${t("details.autoDeleteAfter", { duration: spanName(info.retention_ms) })}</p>`}
    ${room.archived && html`<p class="soft">${t("list.archivedChannel")}</p>`}
    ${channel && html`<p class="soft">${visibilityOf(model, room)?.label}</p>`}
    ${info?.post === "admins" && html`<p class="soft">${t("details.onlyAdminsPost")}</p>`}
    ${info?.slow_ms > 0 && html`<p class="soft">${t("composer.slowMode", { duration: spanName(info.slow_ms) })}</p>`}
    ${edits && html`<${PictureEditor} model=${model} room=${room} />`}
    ${edits && html`<button class="btn bare s" onClick=${opens(Rename)}>${t("common.settings")}</button>`}
    ${!edits && maySetTopic(room) && html`<button class="btn bare s" onClick=${opens(EditTopic)}>${t("details.editTopic")}</button>`}</div>`;
  return html`<${Panel} title=${t("details.title")} onClose=${onClose}><div class="scroll">
    ${person ? html`<${Profile} model=${model} user=${room.other} />` : hero}
    ${room.private && html`<${Encryption} part="About" model=${model} room=${room} />`}
    ${failure && html`<p class="note bad" role="alert">${failure}</p>`}
    <ul class="rows">
      ${!room.saved && joined && !room.archived && html`<${NotifyRow} model=${model} room=${room} onFailure=${setFailure} />`}
      ${joined && !room.archived && html`<${Switch} icon="star" text=${t("list.addFavorite")}
          on=${!!row.pinned} onChange=${(on) => set({ pinned: on })} />
        <${Switch} icon="list" text=${t("details.archived")} more=${channel && t("details.archivedHint")}
          on=${!!row.archived} onChange=${(on) => set({ archived: on })} />`}
      ${person && html`<${Switch} icon="lock" text=${t("details.blocked")} more=${t("details.blockedHint", { name: title })}
        on=${!!row.blocked} onChange=${(on) => set({ blocked: on })} />`}
      ${model.files && row.head > 0 && html`<${Row} icon="file" text=${t("attachments.galleryTitle")} onClick=${() => go(addressOf(room.id, "files"))} />`}
      ${info?.pinned?.length > 0 && html`<${Row} icon="pin" text=${t("conversation.pinnedMessages")} n=${info.pinned.length}
        onClick=${() => go(addressOf(room.id, "pins"))} />`}
      ${room.history?.root && html`<${Row} icon="seal" text=${t("conversation.verifyHistory")} onClick=${() => go(addressOf(room.id, "history"))} />`}
      ${!room.private && mayInvite(room) && html`<${Row} icon="link" text=${t("invitations.title")} onClick=${opens(InviteDialog)} />`}
      ${mayModerate(room) && html`<${Row} icon="ban" text=${t("moderation.restrictionsTitle")} onClick=${opens(Restrictions)} />`}
      ${!room.private && mayModerate(room) && html`<${Row} icon="send" text=${t("webhooks.title")} onClick=${opens(WebhooksDialog)} />`}
    </ul>
    ${person && html`<${InCommon} model=${model} user=${room.other} go=${go} />`}
    ${
      !room.direct &&
      info &&
      html`<${Members} model=${model} room=${room} onAdd=${opens(AddMembersDialog)} />
      <ul class="rows last">
        ${joined && html`<${Row} icon="exit" text=${channel ? t("details.leaveChannel") : t("details.leaveGroup")} bad onClick=${opens(Leave)} />`}
        ${channel && edits && html`<${Row} icon="list" text=${t("channels.archive")} bad onClick=${opens(Archive)} />`}
        ${owns(room) &&
          html`<${Row} icon="trash" text=${channel ? t("details.deleteChannel") : t("details.deleteGroup")} bad onClick=${opens(Remove)} />`}</ul>`
    }
  </div>${Over && html`<${Over} model=${model} room=${room} go=${go} onClose=${() => setOver(null)} />`}<//>`;
}

export function AddMembersDialog({ model, room, initial = [], onDone, onClose }) {
  const [users, setUsers] = useState(initial);
  const [requested] = useState(() => new Set()); // an attempt whose response was lost may have added them
  const run = async () => {
    const role = await roleForNewMembers(model, room);
    // Adding a member would change their role. The picker cannot exclude those who have joined since, or whom `info` omits.
    const isMember = (user) => room.info.members.some((member) => member.user === user) || (room.crowded && findRole(model, room, user));
    const changes = [];
    for (const user of users) if (!(await isMember(user))) changes.push({ user, role });
    if (!changes.length && !users.some((user) => requested.has(user))) throw new UserError(t("error.alreadyMember"));
    for (const { user } of changes) requested.add(user);
    if (changes.length) await model.client.members(room.id, changes).catch((error) => Promise.reject(room.private ? explain(error, model) : error));
    await room.loadInfo();
    onDone?.();
  };
  return html`<${FormDialog} title=${t("conversation.addPeople")} button=${t("common.add")} disabled=${!users.length} run=${run} onClose=${onClose}>
    <${UserPicker} model=${model} privately=${room.private} label=${t("details.people")} users=${users} onChange=${setUsers} max=${100}
      without=${room.info.members.map(({ user }) => user)} /><//>`;
}

// Sends only what is changed here: the rest may still be on its way, or be changed by others meanwhile.
function Rename({ model, room, go, onClose }) {
  const [typed, setTyped] = useState({});
  const type = (field) => (value) => setTyped((now) => ({ ...now, [field]: value }));
  const typeText = (field) => (event) => type(field)(event.target.value);
  const { title, topic, retention_ms, slow_ms, kind, members_max } = { ...room.info, ...typed };
  const expiring = useRef(0); // how many messages the new retention period would delete
  const [confirming, setConfirming] = useState(false);
  const save = async () => {
    const now = Object.entries(typed).filter(([, value]) => value !== undefined).map(([name, value]) => [name, value.trim?.() ?? value]);
    const changes = now.filter(([name, value]) => (value || null) !== (room.info?.[name] || null));
    if (!changes.length) return;
    await model.client.alter(room.id, { ...Object.fromEntries(changes), ...(typed.share_history && { policy: "all" }) });
    await room.loadInfo();
  };
  const run = async () => {
    expiring.current = typed.retention_ms ? await countExpiring(model.client, room.id, typed.retention_ms) : 0;
    if (!expiring.current) await save();
  };
  const closeOrConfirm = () => (expiring.current ? setConfirming(true) : onClose());
  const backToForm = () => {
    expiring.current = 0;
    setConfirming(false);
  };
  if (confirming) {
    return html`<${FormDialog} key="confirm" title=${t("details.autoDeleteTitle")} button=${t("messages.delete")} danger
      run=${() => save().then(onClose)} onClose=${backToForm}>
      <p>${t("details.autoDeleteWarning", { count: expiring.current, duration: spanName(retention_ms) })}</p><//>`;
  }
  return html`<${FormDialog} title=${t("common.settings")} button=${t("common.save")}
    disabled=${!!room.info?.title && !title?.trim()} obstacle=${!mayChangeSettings(room) && t("error.forbidden")} run=${run} onClose=${closeOrConfirm}>
    <${Field} id="title" label=${t("common.name")} value=${title ?? ""} onInput=${typeText("title")} dir="auto" maxlength="80" autofocus />
    ${!room.private && (typed.title || typed.listed) && html`<${NameHint} model=${model} title=${title ?? ""} except=${room.id} go=${go} onClose=${onClose} />`}
    <${TopicField} room=${room} value=${topic ?? ""} onInput=${typeText("topic")} />
    <${AccessFields} room=${room} changes=${typed} onChange=${(more) => setTyped((now) => ({ ...now, ...more }))} />
    ${room.info?.members_max && html`<${MemberLimit} kind=${kind} members=${room.size} value=${members_max} onChange=${type("members_max")} />`}
    ${!room.asGuest &&
      html`<${Span} id="kept" label=${t("details.autoDelete")} value=${retention_ms ?? 0} options=${keptFor} onPick=${type("retention_ms")} />`}
    <${Span} id="slow" label=${t("details.slowMode")} value=${slow_ms ?? 0} options=${slowFor} onPick=${type("slow_ms")} /><//>`;
}

const TopicField = ({ room, ...input }) => html`<${Field} id="topic" label=${t("common.description")} dir="auto" maxlength="200" ...${input}
  hint=${room.private && t("details.titleNotEncrypted")} />`;

// For a member who may change no other setting, and for /topic.
export function EditTopic({ model, room, initial = null, onDone, onClose }) {
  const [typed, setTyped] = useState(initial);
  const run = async () => {
    if (typed === null) return onDone?.();
    await model.client.alter(room.id, { topic: typed.trim() });
    await room.loadInfo();
    onDone?.();
  };
  return html`<${FormDialog} title=${t("details.editTopic")} button=${t("common.save")} run=${run} onClose=${onClose}
    obstacle=${!maySetTopic(room) && t("error.forbidden")}>
    <${TopicField} room=${room} value=${typed ?? room.info.topic ?? ""} onInput=${({ target }) => setTyped(target.value)} autofocus /><//>`;
}

// Selects a duration. Zero turns the setting off.
const Span = ({ id, label, value, options, onPick }) =>
  html`<div class="field"><label for=${id}>${label}</label>
    <select class="input" id=${id} value=${value} onChange=${(event) => onPick(Number(event.target.value))}>
      ${[...new Set([0, ...options, value])].map((ms) => html`<option value=${ms}>${ms ? spanName(ms) : t("common.off")}</option>`)}</select></div>`;

export const Leave = ({ model, room, go, onClose }) => html`<${FormDialog} title=${t("details.leaveTitle", { title: model.title(room) })}
  button=${t("details.leave")} danger onClose=${onClose} run=${(left) => setRole(model, room, model.me, "none").then(() => left.aborted || go("/"))}>
  <p>${room.info?.listed && !room.archived ? t("details.leavePublicWarning") : t("details.leaveWarning")}</p><//>`;

const Archive = ({ model, room, go, onClose }) => html`<${FormDialog} title=${t("channels.archiveTitle", { title: model.title(room) })}
  button=${t("channels.archive")} danger onClose=${onClose}
  run=${(left) => model.client.alter(room.id, { archived: true }).then(() => left.aborted || go(addressOf(room.id)))}>
  <p>${t("channels.archiveEffect")}</p><//>`;

const Remove = ({ model, room, go, onClose }) => html`<${FormDialog} title=${t("details.deleteTitle", { title: model.title(room) })}
  button=${t("messages.delete")} danger onClose=${onClose} run=${(left) => model.client.deleteConversation(room.id).then(() => left.aborted || go("/"))}>
  <p>${t("details.deleteWarning")}</p><//>`;
