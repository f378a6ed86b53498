// The dialog that begins a conversation.
import { html, useState } from "../ui/view.js";
import { groupMembersMax, startConversation } from "../../sdk/conversations.js";
import { RetryKey } from "../../sdk/retry-key.js";
import { accountMay } from "../../sdk/state/grants.js";
import { NameHint } from "../channels/name-hint.js";
import { MemberLimit } from "../details/member-limit.js";
import { explain, unreviewed } from "../encryption/error-messages.js";
import { t } from "../i18n/translate.js";
import { UserPicker } from "../people/user-picker.js";
import { addressOf } from "../shell/links.js";
import { FormDialog } from "../ui/dialog.js";
import { Field } from "../ui/field.js";
import { Icon } from "../ui/icons.js";

const kinds = { person: t("create.directMessage"), group: t("create.group"), channel: t("create.channel") };
const writers = { members: t("create.allMembers"), admins: t("create.adminsOnly") };
const policies = { from_join: t("create.historyHidden"), all: t("create.historyVisible") };
const membersMax = { group: groupMembersMax, channel: 10_000 };

const Choice = ({ legend, name, value, options, onPick }) => html`<fieldset class="choice"><legend>${legend}</legend>
  ${Object.entries(options).map(([key, text]) => html`<label>
    <input type="radio" name=${name} checked=${value === key} onChange=${() => onPick(key)} /><span>${text}</span></label>`)}</fieldset>`;

/** `member` is the user whom the server adds to every encrypted conversation, if any. */
function EncryptionSwitch({ person, member, on, fixed, onChange }) {
  return html`<label class="privately"><${Icon} name="lock" /><span class="grow"><b>${t("create.encryption")}</b>
      <small><span>${person ? t("create.directMetadata") : t("create.groupMetadata")}</span>
        ${member && html` <span>${t("create.requiredMember", { name: member })}</span>`}${" "}<span>${unreviewed}</span></small></span>
    ${!fixed && html`<input id="private" type="checkbox" role="switch" class="switch" checked=${on} onChange=${({ target }) => onChange(target.checked)} />`}
  </label>`;
}

const PublicSwitch = ({ on, onChange }) => html`<label class="setting-switch"><span class="grow"><b>${t("create.publicChannel")}</b>
  <small>${t("create.publicChannelHint")}</small></span>
  <input id="public" type="checkbox" role="switch" class="switch" checked=${on} onChange=${({ target }) => onChange(target.checked)} /></label>`;

/** With `channel`, the dialog starts on the tab for channels. */
export function CreateDialog({ model, go, onClose, channel = false }) {
  const only = model.has("private_only");
  const member = model.client.known?.private_member;
  const mayBePrivate = (key) => model.has("private") && (key === "group" || (key === "person" && !member));
  const { guest } = accountMay(model.client);
  const offered = Object.entries(kinds).filter(([key]) => (guest ? key === "person" : !only || key === "channel" || mayBePrivate(key)));
  const [kind, setKind] = useState(channel ? "channel" : offered[0][0]);
  const [wanted, setWanted] = useState(false);
  const [users, setUsers] = useState([]);
  const [title, setTitle] = useState("");
  const [wantsPublic, setPublic] = useState(true);
  const [chosenPolicy, setPolicy] = useState(null);
  const [post, setPost] = useState("members");
  const [channelLimit, setChannelLimit] = useState(membersMax.channel);
  const listed = kind === "channel" && wantsPublic;
  const policy = listed ? "all" : (chosenPolicy ?? (kind === "channel" ? "all" : "from_join"));
  const person = kind === "person" && users.length < 2; // a message to several people is a group without a title
  const named = kind !== "person";
  const name = named ? title.trim() : "";
  const privately = mayBePrivate(kind) && (wanted || only);

  const [retryKey] = useState(() => new RetryKey());
  const run = async (left) => {
    const adminsOnly = kind === "channel" && post === "admins";
    const access = listed ? { listed, post } : adminsOnly && { post };
    const shape = kind === "channel" ? { kind, members_max: channelLimit } : named && { kind };
    const existing = model.list().filter((room) => room.mayPost).map((room) => room.row);
    const options = { ...shape, ...access, title: name, policy, users, encrypted: !!(privately || (person && only)) };
    const id = retryKey.of(options);
    const conv = await startConversation(model.client, { ...options, existing, id }).catch((error) => {
      throw privately ? explain(error, model) : error;
    });
    if (!left.aborted) go(addressOf(conv));
  };
  const later = privately ? t("create.addLater") : t("create.addLaterOrInvite");
  const hint = named && later;
  const button = {
    person: privately ? t("create.startEncrypted") : t("people.message"),
    group: t("create.createGroup"),
    channel: t("channels.create"),
  }[kind];
  const tab = ([key, text]) => html`<button type="button" aria-pressed=${kind === key} onClick=${() => setKind(key)}>${text}</button>`;

  return html`<${FormDialog} title=${t("list.newConversation")} button=${button}
    disabled=${!name && (kind === "channel" || !users.length)} run=${run} onClose=${onClose}>
    ${offered.length > 1 && html`<div class="seg" role="group" aria-label=${t("create.type")}>${offered.map(tab)}</div>`}
    ${named && html`<${Field} id="title" label=${kind === "group" ? t("create.optionalName") : t("common.name")}
      value=${title} onInput=${(event) => setTitle(event.target.value)} dir="auto" maxlength="80" autocomplete="off" />`}
    ${named && !privately && html`<${NameHint} model=${model} title=${title} go=${go} onClose=${onClose} />`}
    <${UserPicker} model=${model} direct=${person} privately=${privately} label=${named ? t("common.members") : t("create.to")}
      users=${users} onChange=${setUsers} without=${[model.me]} max=${guest ? 1 : (membersMax[kind] ?? membersMax.group) - 1} hint=${hint} />
    ${kind === "channel" && html`<${PublicSwitch} on=${listed} onChange=${setPublic} />`}
    ${kind === "channel" && html`<${Choice} legend=${t("create.whoCanPost")} name="post" value=${post} onPick=${setPost} options=${writers} />`}
    ${named && !listed && html`<${Choice} legend=${t("create.history")} name="policy" value=${policy} onPick=${setPolicy} options=${policies} />`}
    ${kind === "channel" && html`<${MemberLimit} kind=${kind} members=${users.length + 1} value=${channelLimit} onChange=${setChannelLimit} />`}
    ${mayBePrivate(kind) && html`<${EncryptionSwitch} person=${person} member=${member} on=${privately} fixed=${only} onChange=${setWanted} />`}
  <//>`;
}
