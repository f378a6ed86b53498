// The dialogs that show and change a user's account.
import { html, useState } from "../ui/view.js";
import { signInMethods as server } from "../auth/sso.js";
import { rich, t } from "../i18n/translate.js";
import { AccountType } from "../invitations/account-type.js";
import { InviteByEmail } from "../invitations/email-form.js";
import { FormDialog, InfoDialog } from "../ui/dialog.js";
import { Field } from "../ui/field.js";
import { CreateKey } from "./api-keys.js";
import { nodes } from "./auth.js";
import { action, channelURL, Checkbox, Choice, Command, confirms, ErrorNote, facts, ltr, Secret, sentences, staysOpen } from "./components.js";
import { dateOf } from "./format.js";
import { GuestChannels } from "./guest-channels.js";
import { permissionList } from "./permissions.js";
import { Sessions } from "./sessions.js";
import { SignInHistory } from "./sign-in-history.js";
import { linkFacts, LinkNotes, ResetWarning, useLink } from "./sso-link.js";

const signInMethods = { account: t("common.password"), bot: t("consoleKeys.apiKey"), token: t("consoleUsers.noPassword") };
const accountRoles = { user: t("common.member"), operator: t("consoleUsers.operator"), admin: t("consoleUsers.administrator") };
const operatorRoles = { read: t("consoleUsers.roleRead"), operate: t("consoleUsers.roleOperate"), backup: t("consoleUsers.roleBackup") };

export const signInMethodOf = (u) => (u.deleted ? "–" : u.sso ? t("consoleUsers.sso") : (signInMethods[u.kind] ?? u.kind));

/** Says whether a user has a second factor. It does not apply to users without a password. */
export const twoFactorOf = (u) => (u.two_factor ? t("consoleSecurity.on") : u.kind === "account" && !u.deleted ? t("common.off") : "–");

export function roleOf(u) {
  if (u.deleted) return "–";
  if (u.admin) return t("consoleUsers.administrator");
  if (u.roles?.length) return rich("consoleUsers.operatorWithRoles", { roles: permissionList(u.roles) });
  if (u.guest) return t("people.guest");
  return u.kind === "bot" ? t("consoleUsers.bot") : t("common.member");
}

export function statusOf(u) {
  if (u.erasure) return u.erasure === "done" ? t("consoleUsers.erased") : t("consoleUsers.erasing");
  return u.deleted ? t("consoleUsers.deleted") : u.disabled ? t("consoleUsers.disabled") : t("console.active");
}

const signOutWarning = html`<p class="note bad">${t("consoleUsers.ownAccountWarning")}</p>`;

export function UserDetails({ account: u, call, own, onDone, may, ask, onClose }) {
  const step = (text, Dialog, look = "") => action(text, () => ask(Dialog, { ...u, own, onDone }), look);
  const [bot, full] = [u.kind === "bot", may()];
  const { link, failure } = useLink(call, u.user);
  const mayGetPassword = !u.sso || (!!link?.identity && !u.user.includes(":")); // an ID with a provider's prefix is no username
  const steps = !u.deleted && [
    (u.kind !== "token" || u.sso) && step(bot ? t("consoleKeys.listAction") : t("consoleUsers.sessionsAction"), Sessions),
    full && step(t("consoleHistory.action"), SignInHistory),
    full && bot && !u.disabled && step(t("consoleKeys.createAction"), CreateKey),
    full && u.kind === "account" && step(t("consoleUsers.resetAction"), ResetPassword),
    full && u.kind === "token" && mayGetPassword && step(t("consoleUsers.firstPasswordAction"), ResetPassword),
    full && u.two_factor && step(t("consoleSecurity.resetAction"), ResetTwoFactor),
    full && !bot && step(t("consoleUsers.changeRoleAction"), ChangeRole),
    full && step(u.disabled ? t("consoleUsers.enableAction") : t("consoleUsers.disableAction"), Disable),
    full && step(t("consoleUsers.deleteAction"), Delete, "bad"),
  ];
  return html`<${InfoDialog} title=${u.name || u.user} button=${t("common.close")} onClose=${onClose}>
    ${facts([
      [t("common.username"), ltr(u.user)],
      u.email && [t("consoleUsers.email"), ltr(u.email)],
      [t("console.role"), roleOf(u)],
      full && u.guest && [t("consoleChannels.title"), html`<${GuestChannels} call=${call} user=${u.user} onOpen=${onClose} />`],
      [t("consoleUsers.signInMethod"), link?.identity && u.kind === "account" ? t("consoleLink.ssoAndPassword") : signInMethodOf(u)],
      ...(u.deleted ? [] : linkFacts(link)),
      [t("twoFactor.title"), twoFactorOf(u)],
      [t("console.created"), u.created_ms ? dateOf(u.created_ms) : "–"],
      [t("console.status"), statusOf(u)],
    ])}
    ${!u.deleted && html`<${LinkNotes} user=${u.user} link=${link} failure=${failure} />`}
    <div class="steps">${steps}${full && u.deleted && !u.erasure && step(t("consoleUsers.eraseAction"), Delete, "bad")}</div></>`;
}

function ChangeRole({ call, user, admin, guest, roles: had = [], sso, own, onDone, onClose }) {
  const initial = guest ? "guest" : admin ? "admin" : had.length ? "operator" : "user";
  const [role, setRole] = useState(initial);
  const [chosen, setChosen] = useState(had.length ? had : ["read"]);
  const roles = role === "operator" ? chosen : [];
  const toggle = (name) => (on) => setChosen(on ? [...chosen, name] : chosen.filter((other) => other !== name));
  const loses = role !== "admin" && (admin || had.some((name) => !roles.includes(name)));
  const unchanged = role === initial && !loses && roles.every((name) => had.includes(name));
  const converts = !!guest !== (role === "guest");
  const commands = {
    guest: `guest ${user}`,
    user: `${guest ? "guest" : "admin"} ${user} --off`,
    admin: `admin ${user}`,
    operator: `admin ${user} --role ${roles.join(",")}`,
  };
  const run = async () => {
    // A guest cannot have an administrative role, so whichever the user has must go first.
    if (converts && guest) await call("POST", "users/guest", { user, guest: false });
    if (role !== "guest" || loses) await call("POST", "users/admin", { user, admin: role === "admin", roles });
    if (converts && !guest) await call("POST", "users/guest", { user, guest: true });
    onDone();
  };
  const options = { ...(!own && { guest: t("people.guest") }), ...accountRoles };
  return html`<${FormDialog} title=${t("consoleUsers.changeRoleTitle", { user })} button=${t("common.save")}
    disabled=${unchanged || (role === "operator" && !roles.length)} onClose=${onClose} run=${run}>
    <${Choice} id="role" label=${t("console.role")} options=${options} value=${role} onChoose=${setRole} />
    ${role === "operator" &&
      Object.entries(operatorRoles).map(([name, text]) => html`<${Checkbox} label=${text} checked=${chosen.includes(name)} onToggle=${toggle(name)} />`)}
    ${role === "admin" && html`<p>${t("consoleUsers.administratorRights")}</p>`}
    ${converts && html`<p>${guest ? t("consoleUsers.becomesMember", { user }) : t("consoleUsers.becomesGuest", { user })}</p>`}
    ${sso && html`<p class="soft">${t("consoleUsers.providerOverrides")}</p>`}
    ${loses && (own ? signOutWarning : html`<p>${t("consoleUsers.signOutEffect", { user })}</p>`)}
    <${Command}>user ${commands[role]}</></>`;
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
    return html`<${InfoDialog} title=${t("consoleUsers.newOwnersTitle")} onClose=${onClose}>
      <p>${t("consoleUsers.ownerless", { user })}</p>
      <ul>${ownerless.map((conv) => html`<li><a href=${channelURL(conv)} dir="ltr" onClick=${onClose}>${conv}</a></li>`)}</ul></>`;
  }
  if (disabled) {
    return html`<${FormDialog} title=${t("consoleUsers.enableTitle", { user })} button=${t("consoleUsers.enable")} onClose=${onClose} run=${run}>
      <p>${t("consoleUsers.enableEffect", { user })}</p><${Command}>user enable ${user}</></>`;
  }
  return html`<${FormDialog} title=${t("consoleUsers.disableTitle", { user })} button=${t("consoleUsers.disable")} danger onClose=${onClose} run=${run}>
    <p>${t("consoleUsers.disableEffect", { user })}</p>${own && signOutWarning}
    <${Command}>user disable ${user}</></>`;
}

function Delete({ call, user, deleted, own, onDone, onClose }) {
  const [typed, setTyped] = useState("");
  const [erase, setErase] = useState(!!deleted);
  return html`<${FormDialog} title=${deleted ? t("consoleUsers.eraseTitle", { user }) : t("consoleUsers.deleteTitle", { user })}
    button=${deleted ? t("consoleUsers.erase") : t("consoleUsers.delete")}
    danger disabled=${!confirms(typed, user)} onClose=${onClose} run=${() => call("POST", "users/delete", { user, erase }).then(onDone)}>
    <p>${deleted ? t("consoleUsers.eraseEffect") : t("consoleUsers.deleteEffect")}</p>
    ${!deleted && html`<${Checkbox} label=${t("consoleUsers.alsoErase")} checked=${erase} onToggle=${setErase} />`}
    ${own && signOutWarning}
    <${Field} id="word" label=${t("console.typeToConfirm", { name: user })} dir="ltr" autocomplete="off" autocapitalize="none" spellcheck="false" autofocus
      value=${typed} onInput=${(event) => setTyped(event.target.value)} />
    <${Command}>user delete ${user}${erase && " --erase"}</></>`;
}

// Creates a single-use link, which the administrator then sends to the user.
function CreateLink({ title, kind, create, disabled, children, onClose }) {
  const [link, setLink] = useState(null);
  const run = async () => {
    setLink(`${nodes.current}/#${kind}=${encodeURIComponent(await create())}`);
    await staysOpen();
  };
  if (!link) {
    return html`<${FormDialog} title=${title} button=${t("consoleUsers.createLink")} disabled=${disabled} onClose=${onClose} run=${run}>${children}</>`;
  }
  return html`<${InfoDialog} title=${t("consoleUsers.shareLink")} onClose=${onClose}><p>${t("consoleUsers.singleUse")}</p>
    <${Secret} label=${t("consoleUsers.link")} value=${link} /></>`;
}

// It also gives a first password to a user who has none, such as an imported one.
function ResetPassword({ call, user, kind, two_factor: twoFactor, onClose }) {
  const { link, failure } = useLink(call, user); // without it, the dialog could leave out its warning
  const [exception, setException] = useState(false);
  return html`<${CreateLink} title=${kind === "token" ? t("consoleUsers.firstPasswordTitle", { user }) : t("consoleUsers.resetTitle", { user })}
    kind="reset" disabled=${!link} onClose=${onClose}
    create=${async () => (await call("POST", "users/reset", { user, ticket: true, sso_exception: exception || undefined })).ticket}>
    <${ErrorNote} text=${failure} />
    ${link?.rejected && html`<p class="note bad">${sentences([t("consoleLink.rejected"), t("consoleLink.letsBackIn")])}</p>`}
    ${link?.identity && html`<${ResetWarning} user=${user} link=${link} exception=${exception} onToggle=${setException} />`}
    <p>${kind === "token" ? t("consoleUsers.firstPasswordEffect", { user }) : t("consoleUsers.resetEffect", { user })}</p>
    ${server.email && kind !== "token" && html`<p>${t("consoleUsers.resetAddresses", { user })}</p>`}
    ${twoFactor && html`<p>${t("consoleSecurity.passwordResetNote")}</p>`}
    <${Command}>user reset ${user} --link${exception && " --sso-exception"}</></>`;
}

const ResetTwoFactor = ({ call, user, sso, own, onDone, onClose }) =>
  html`<${FormDialog} title=${t("consoleSecurity.resetTitle", { user })} button=${t("consoleSecurity.reset")} danger onClose=${onClose}
    run=${() => call("POST", "users/two-factor/reset", { user }).then(onDone)}>
    <p>${sso ? t("consoleSecurity.resetEffectSSO", { user }) : t("consoleSecurity.resetEffect", { user })}</p>
    ${own ? signOutWarning : html`<p>${t("consoleUsers.signOutEffect", { user })}</p>`}
    <${Command}>user reset-two-factor ${user}</></>`;

const invitationDays = 3;

export function Invite({ call, onClose }) {
  const [guest, setGuest] = useState(false);
  const terms = { ttl_seconds: invitationDays * 86400, guest: guest || undefined };
  return html`<${CreateLink} title=${t("consoleUsers.inviteTitle")} kind="invite" onClose=${onClose}
    create=${async () => (await call("POST", "invitations", terms)).invitation}>
    <p>${t("consoleUsers.inviteEffect", { count: invitationDays })}</p>
    <${AccountType} guest=${guest} onChoose=${setGuest} />
    ${server.email && html`<${InviteByEmail} send=${(to) => call("POST", "invitations/email", { ...to, ...terms })} />`}
    <${Command}>user invite${guest && " --guest"}</></>`;
}
