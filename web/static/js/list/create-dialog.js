// The dialog that begins a conversation.
import { html, useState } from "../ui/view.js";
import { privateID } from "../../sdk/index.js";
import { rememberReadersOnly } from "../details/roles.js";
import { explain, unreviewed } from "../encryption/error-messages.js";
import { UserPicker } from "../people/user-picker.js";
import { addressOf } from "../shell/links.js";
import { FormDialog } from "../ui/dialog.js";
import { Field } from "../ui/field.js";
import { Icon } from "../ui/icons.js";

const kinds = { person: "Person", group: "Group", channel: "Channel" };
const writers = { admins: "Admins only", members: "All members" };
const policies = { from_join: "Hidden", all: "Visible" };
const membersMax = { group: 500, channel: 10_000 };
const membersPerCommand = 100;

const Choice = ({ legend, name, value, options, onPick }) => html`<fieldset class="choice"><legend>${legend}</legend>
  ${Object.entries(options).map(([key, text]) => html`<label>
    <input type="radio" name=${name} checked=${value === key} onChange=${() => onPick(key)} /><span>${text}</span></label>`)}</fieldset>`;

/** `member` is somebody whom the operator puts into every private conversation. */
function Privately({ person, member, on, fixed, onChange }) {
  const sees = person ? "who writes to whom, and when" : "its name, who is in it, and when you write";
  return html`<label class="privately"><${Icon} name="lock" /><span class="grow"><b>Only members can read it</b>
      <small>Those who run the server still see ${sees}.${member && ` They add ${member} as a member, who reads everything.`} ${unreviewed}</small></span>
    ${!fixed && html`<input id="private" type="checkbox" role="switch" class="switch" checked=${on} onChange=${({ target }) => onChange(target.checked)} />`}
  </label>`;
}

async function createPrivate(model, { users, ...options }) {
  const added = model.client.welcome.private_member;
  const members = [...new Set([...users, added])].filter((user) => user && user !== model.me).map((user) => ({ user, role: "writer" }));
  try {
    return (await (await model.client.sealed()).create({ ...options, members })).conv;
  } catch (error) {
    throw explain(error, model);
  }
}

const PublicSwitch = ({ on, onChange }) => html`<label class="setting-switch"><span class="grow"><b>Public channel</b>
  <small>Everyone on this server can find it, read all its messages and join it.</small></span>
  <input id="public" type="checkbox" role="switch" class="switch" checked=${on} onChange=${({ target }) => onChange(target.checked)} /></label>`;

/** With `publicChannel`, the dialog starts with the settings for a public channel. */
export function CreateDialog({ model, go, onClose, publicChannel = false }) {
  const only = model.has("private_only");
  const member = model.client.welcome?.private_member;
  const mayBePrivate = (key) => model.has("private") && (key === "group" || (key === "person" && !member));
  const offered = Object.entries(kinds).filter(([key]) => !only || key === "channel" || mayBePrivate(key));
  const [kind, setKind] = useState(publicChannel ? "channel" : offered[0][0]);
  const [wanted, setWanted] = useState(false);
  const [users, setUsers] = useState([]);
  const [title, setTitle] = useState("");
  const [wantsPublic, setPublic] = useState(publicChannel);
  const [chosenPolicy, setPolicy] = useState(null);
  const [chosenPost, setPost] = useState(null);
  const listed = kind === "channel" && wantsPublic;
  const policy = listed ? "all" : (chosenPolicy ?? (kind === "channel" ? "all" : "from_join"));
  const post = chosenPost ?? (listed ? "members" : "admins");
  const person = kind === "person";
  const privately = mayBePrivate(kind) && (wanted || only);

  const run = async () => {
    if (person) return go(addressOf(privately ? privateID(model.me, users[0]) : model.directID(users[0])));
    if (privately) return go(addressOf(await createPrivate(model, { title: title.trim(), policy, users })));
    const adminsOnly = kind === "channel" && post === "admins";
    const asReaders = adminsOnly && !model.has("permissions"); // without the setting, only the role prevents posting
    const access = listed ? { listed, post } : adminsOnly && !asReaders && { post };
    const settings = { kind, title: title.trim(), policy, members_max: membersMax[kind], ...access };
    const members = users.map((user) => ({ user, role: asReaders ? "reader" : "writer" }));
    const first = members.slice(0, membersPerCommand);
    const { conv } = await model.client.create({ ...settings, members: first });
    if (asReaders) await rememberReadersOnly(model, conv);
    for (let i = first.length; i < members.length; i += membersPerCommand) {
      await model.client.members(conv, members.slice(i, i + membersPerCommand));
    }
    go(addressOf(conv));
  };
  const pick = (next) => {
    setUsers(next);
    if (person && next.length > Math.max(1, users.length)) setKind("group"); // a second person makes it one
  };
  const later = privately ? "You can add more later." : "You can add more later, or send an invitation link.";
  const hint = person ? users.length > 1 && "Keep one person, or make it a group." : later;
  const tab = ([key, text]) => html`<button type="button" aria-pressed=${kind === key} onClick=${() => setKind(key)}>${text}</button>`;

  return html`<${FormDialog} title="New conversation" button=${person ? (privately ? "Write privately" : "Write") : `Create ${kind}`}
    disabled=${person ? users.length !== 1 : !title.trim()} run=${run} onClose=${onClose}>
    <div class="seg" role="group" aria-label="Kind">${offered.map(tab)}</div>
    ${!person && html`<${Field} id="title" label="Name" value=${title} onInput=${(event) => setTitle(event.target.value)}
      dir="auto" maxlength="80" autocomplete="off" />`}
    <${UserPicker} model=${model} direct=${person} privately=${privately} label=${person ? "Who" : "People"} users=${users} onChange=${pick}
      without=${[model.me]} max=${(membersMax[kind] ?? membersMax.group) - 1} hint=${hint} />
    ${kind === "channel" && model.has("channels") && html`<${PublicSwitch} on=${listed} onChange=${setPublic} />`}
    ${kind === "channel" && html`<${Choice} legend="Who can post" name="post" value=${post} onPick=${setPost} options=${writers} />`}
    ${!person && !listed && html`<${Choice} legend="Chat history for new members" name="policy" value=${policy} onPick=${setPolicy} options=${policies} />`}
    ${mayBePrivate(kind) && html`<${Privately} person=${person} member=${member} on=${privately} fixed=${only} onChange=${setWanted} />`}
  <//>`;
}
