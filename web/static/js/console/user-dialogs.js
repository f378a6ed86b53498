// The dialogs that show and change a user's account.
import { html, useState } from "../ui/view.js";
import { FormDialog, InfoDialog } from "../ui/dialog.js";
import { Field } from "../ui/field.js";
import { CreateKey } from "./api-keys.js";
import { nodes } from "./auth.js";
import { action, channelURL, Checkbox, Choice, Command, dateOf, facts, hasLevel4, Secret, staysOpen } from "./components.js";
import { Sessions } from "./sessions.js";

const signInMethods = { account: "Password", bot: "API key", token: "Token" };
const operatorRoles = { read: "View the cluster and its users", operate: "Operate the cluster", backup: "Make backups, which contain all messages" };

export const signInMethodOf = (u) => (u.deleted ? "–" : u.sso ? "SSO" : signInMethods[u.kind]);

export function roleOf(u) {
  if (u.deleted) return "–";
  if (u.admin) return "Administrator";
  return u.roles?.length ? `Operator (${u.roles.join(", ")})` : u.kind === "bot" ? "Bot" : "User";
}

export function statusOf(u) {
  if (u.erasure) return u.erasure === "done" ? "Erased" : "Erasing messages";
  return u.deleted ? "Deleted" : u.disabled ? "Disabled" : "Active";
}

const signOutWarning = html`<p class="note bad">This is your own account. You will be signed out.</p>`;

export function UserDetails({ account: u, own, onDone, may, ask, onClose }) {
  const step = (text, Dialog, look = "") => action(text, () => ask(Dialog, { ...u, own, onDone }), look);
  const [bot, full] = [u.kind === "bot", may()];
  const steps = !u.deleted && [
    (u.kind !== "token" || u.sso) && step(bot ? "API keys…" : "Sessions…", Sessions),
    full && bot && !u.disabled && step("Create API key…", CreateKey),
    full && u.kind === "account" && step("Reset password…", ResetPassword),
    full && !bot && step("Change role…", ChangeRole),
    full && step(u.disabled ? "Enable…" : "Disable…", Disable),
    full && step("Delete…", Delete, "bad"),
  ];
  return html`<${InfoDialog} title=${u.name || u.user} button="Close" onClose=${onClose}>
    ${facts({
      Username: u.user,
      ...(u.email && { Email: u.email }),
      Role: roleOf(u),
      "Sign-in method": signInMethodOf(u),
      Created: u.created_ms ? dateOf(u.created_ms) : "–",
      Status: statusOf(u),
    })}
    <div class="steps">${steps}${full && u.deleted && !u.erasure && step("Erase messages…", Delete, "bad")}</div></>`;
}

function ChangeRole({ call, user, admin, roles: had = [], sso, own, onDone, onClose }) {
  const [role, setRole] = useState(admin ? "admin" : had.length ? "operator" : "user");
  const [chosen, setChosen] = useState(had.length ? had : ["read"]);
  const roles = role === "operator" ? chosen : [];
  const toggle = (name) => (on) => setChosen(on ? [...chosen, name] : chosen.filter((other) => other !== name));
  const loses = role !== "admin" && (admin || had.some((name) => !roles.includes(name)));
  const flags = { admin: "", user: " --off", operator: ` --role ${roles.join(",")}` };
  return html`<${FormDialog} title="Change the role of ${user}" button="Save" disabled=${role === "operator" && !roles.length} onClose=${onClose}
    run=${() => call("POST", "users/admin", { user, admin: role === "admin", roles }).then(onDone)}>
    <${Choice} id="role" label="Role" options=${{ user: "User", operator: "Operator", admin: "Administrator" }} value=${role} onChoose=${setRole} />
    ${role === "operator" &&
      Object.entries(operatorRoles).map(([name, text]) => html`<${Checkbox} label=${text} checked=${chosen.includes(name)} onToggle=${toggle(name)} />`)}
    ${role === "admin" && html`<p>Administrators manage the cluster and all users, and can read every unencrypted conversation.</p>`}
    ${sso && html`<p class="soft">If your identity provider decides who is an administrator, it overrides this choice.</p>`}
    ${loses && (own ? signOutWarning : html`<p>${user} will be signed out on all devices.</p>`)}
    <${Command}>user admin ${user}${flags[role]}</></>`;
}

function Disable({ call, user, disabled, own, onDone, onClose }) {
  const [ownerless, setOwnerless] = useState(null);
  const run = async () => {
    const answer = await call("POST", "users/disable", { user, disabled: !disabled });
    onDone();
    if (!answer.ownerless?.length) return;
    setOwnerless(answer.ownerless);
    await staysOpen();
  };
  if (ownerless) {
    return html`<${InfoDialog} title="Choose new owners" onClose=${onClose}>
      <p>${user} was disabled. These conversations now have no active owner or admin:</p>
      <ul>${ownerless.map((conv) => html`<li><a href=${channelURL(conv)} onClick=${onClose}>${conv}</a></li>`)}</ul></>`;
  }
  if (disabled) {
    return html`<${FormDialog} title="Enable ${user}?" button="Enable" onClose=${onClose} run=${run}>
      <p>${user} can sign in again.</p><${Command}>user enable ${user}</></>`;
  }
  return html`<${FormDialog} title="Disable ${user}?" button="Disable" danger onClose=${onClose} run=${run}>
    <p>${user} is signed out on all devices and cannot sign in again. Their messages remain.</p>${own && signOutWarning}
    <${Command}>user disable ${user}</></>`;
}

function Delete({ status, call, user, deleted, own, onDone, onClose }) {
  const [typed, setTyped] = useState("");
  const [erase, setErase] = useState(!!deleted);
  return html`<${FormDialog} title=${deleted ? `Erase the messages of ${user}?` : `Delete ${user}?`} button=${deleted ? "Erase messages" : "Delete account"}
    danger disabled=${typed.trim() !== user} onClose=${onClose} run=${() => call("POST", "users/delete", { user, erase }).then(onDone)}>
    ${deleted
      ? html`<p>All messages and reactions of this user are deleted for everyone. This can’t be undone.</p>`
      : html`<p>The account is deleted and removed from all conversations. No one can use this username again. This can’t be undone.</p>`}
    ${!deleted && hasLevel4(status) && html`<${Checkbox} label="Also delete all their messages and reactions" checked=${erase} onToggle=${setErase} />`}
    ${own && signOutWarning}
    <${Field} id="word" label="Type ${user} to confirm" autocomplete="off" autocapitalize="none" spellcheck="false" autofocus
      value=${typed} onInput=${(event) => setTyped(event.target.value)} />
    <${Command}>user delete ${user}${erase && " --erase"}</></>`;
}

// Creates a single-use link, which the administrator then sends to the user.
function CreateLink({ title, kind, create, children, onClose }) {
  const [link, setLink] = useState(null);
  const run = async () => {
    setLink(`${nodes.current}/#${kind}=${encodeURIComponent(await create())}`);
    await staysOpen();
  };
  if (!link) return html`<${FormDialog} title=${title} button="Create link" onClose=${onClose} run=${run}>${children}</>`;
  return html`<${InfoDialog} title="Share this link" onClose=${onClose}><p>Single use. Anyone who has the link can use it.</p>
    <${Secret} label="Link" value=${link} /></>`;
}

const ResetPassword = ({ call, user, onClose }) =>
  html`<${CreateLink} title="Reset the password of ${user}?" kind="reset" onClose=${onClose}
    create=${async () => (await call("POST", "users/reset", { user, ticket: true })).ticket}>
    <p>You get a link with which ${user} can choose a new password. It is valid for one day, and nothing changes until it is used.</p>
    <${Command}>user reset ${user} --link</></>`;

const invitationDays = 3;

export const Invite = ({ call, onClose }) =>
  html`<${CreateLink} title="Invite a user" kind="invite" onClose=${onClose}
    create=${async () => (await call("POST", "invitations", { ttl_seconds: invitationDays * 86400 })).invitation}>
    <p>You get a link with which one person can create an account. It is valid for ${invitationDays} days.</p><${Command}>user invite</></>`;
