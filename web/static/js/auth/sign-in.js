// Signing in and making an account, also on the way into a conversation.
import { html, useState } from "../ui/view.js";
import { newID } from "../../sdk/ids.js";
import { Session } from "../../sdk/index.js";
import { fold } from "../../sdk/searchtext.js";
import { errorText, UserError } from "../i18n/error-text.js";
import { locale, rich, t } from "../i18n/translate.js";
import { Inviter, obstacleOf, InvitationAvatar, termsOf, titleOf, useInvitation } from "../invitations/preview.js";
import { deviceName } from "../lib/device-name.js";
import { addressOf } from "../shell/links.js";
import { needsSecondStep, withSecondStep } from "../two-factor/second-step.js";
import { Field } from "../ui/field.js";
import { emailAddress, newPassword, oldPassword, useForm } from "../ui/form.js";
import { Icon } from "../ui/icons.js";
import { useEmail, useEmailLink } from "./email-link.js";
import { AuthLayout, fact, Heading } from "./layout.js";
import { ForgotPassword, Reset } from "./reset.js";
import { hasProviders, isSuspendedPassword, Providers, SignInError, signInMethods } from "./sso.js";

/** The field that each error reason refers to. The messages for other reasons appear below the form. */
const fieldByReason = {
  username_invalid: "user",
  username_taken: "user",
  email_invalid: "email",
  name_blank: "name",
  name_too_long: "name",
  name_mixed_scripts: "name",
  password_too_short: "password",
  password_too_long: "password",
  wrong_credentials: "password",
};

const minPasswordLength = 8;

const isName = (text) => /^[a-z0-9][a-z0-9._-]{1,29}$/i.test(text);

/** A user name that is offered for a name: its first word, if that can be one. @param {string} name */
function userNameFor(name) {
  const [first] = fold(name).trim().replace(/['’]/g, "").split(/\s/);
  return isName(first) ? first : "";
}

/** Checks the username and password of a new account by the server's rules. Returns the error that the server would, if any. */
function checkNew({ user, password }) {
  if (!isName(user)) return { code: "invalid", reason: "username_invalid" };
  if ([...password].length < minPasswordLength) return { code: "invalid", reason: "password_too_short", args: { limit: minPasswordLength } };
  if (new Blob([password]).size > 1024) return { code: "invalid", reason: "password_too_long" };
  return undefined;
}

/**
 * Returns the text for an error, and the field to show it at. The providers' buttons explain a suspended password.
 * @param {any} error @returns {{text?: string, field?: string, suspended?: boolean}}
 */
function describeFailure(error) {
  if (error.code === "rate_limited") return { text: t("auth.tooManyAttempts") };
  if (isSuspendedPassword(error)) return { suspended: true };
  const mayUseSSO = hasProviders && error.reason === "wrong_credentials"; // the server does not say who does
  return { text: mayUseSSO ? t("auth.wrongCredentialsOrSSO") : errorText(error), field: fieldByReason[error.reason] };
}

/** onSession gets the session, and the link if that still has to be dealt with. */
export function SignIn({ nodes, storage, onSession, reason, link }) {
  const offer = useInvitation(nodes, link?.kind === "join" ? link.value : undefined);
  const { user, address, error } = useEmailLink(nodes, link?.kind === "verify" && link.value);
  const note = user ? t("address.signInToVerify", { user, address }) : error ? errorText(error) : reason;
  const [passed, pass] = useState(false); // the user knows that the link leads nowhere
  if (link?.kind === "reset") return html`<${Reset} nodes=${nodes} storage=${storage} link=${link} onSession=${onSession} />`;
  if (offer?.state === "waiting") return html`<${AuthLayout}><p class="soft" role="status">${t("invitations.opening")}</p><//>`;
  const [heading, why] = (offer && !passed && obstacleOf(offer)) || [];
  if (heading)
    return html`<${AuthLayout}><${Heading} title=${heading} /><p>${why}</p>
      ${offer?.state === "failed" && html`<button type="button" class="btn main wide" onClick=${offer.again}>${t("common.retry")}</button>`}
      <button type="button" class="btn wide" onClick=${() => pass(true)}>${t("common.signIn")}</button><//>`;
  return html`<${Account} nodes=${nodes} storage=${storage} onSession=${onSession} reason=${note} link=${link} offer=${passed ? null : offer} />`;
}

const signIn = (nodes, storage, { user, password }) =>
  withSecondStep(nodes, { user, password, device_name: deviceName() }, (request) => Session.signIn(nodes, request, storage));

/**
 * Makes an account. Only a cluster that can show an offer is sure to take the name along with it.
 * If the workspace requires a second factor, the account exists before it has a session, and `onCreated` is called in between.
 */
async function register(nodes, storage, account, { name, offer, onCreated }) {
  const request = offer?.registers ? { ...account, name, join: `${offer.conv}/${offer.code}` } : account;
  return Session.register(nodes, request, storage).catch((error) => {
    if (!needsSecondStep(error)) throw error;
    onCreated();
    return signIn(nodes, storage, account);
  });
}

/** Under another name this browser would know nothing of the user's private conversations, and believe all that it is shown of them. */
async function checkName(session, typed) {
  if (typed.includes("@") || session.user === typed.toLowerCase()) return; // an address stands for an id that only the server knows
  await session.signOut().catch(() => {});
  throw new UserError(t("auth.wrongAccount"));
}

/** Resolves to whether the user is a member now. */
async function accept(nodes, session, { conv, code }) {
  try {
    await nodes.http("POST", `/v1/conversations/${encodeURIComponent(conv)}/accept`, { token: await session.token(), key: newID(), body: { code } });
    return true;
  } catch (error) {
    return error.code === "already_member";
  }
}

function Account({ nodes, storage, onSession, reason, link, offer }) {
  const registration = fact("registration");
  const invited = link?.kind === "invite" ? link.value : "";
  const [fresh, setFresh] = useState(signInMethods.passwords && (invited !== "" || !!offer?.registers));
  const [created, setCreated] = useState(""); // the name of a new account that still needs its second factor
  const [forgot, setForgot] = useState(false);
  const mails = useEmail(nodes);
  const mailed = new URLSearchParams(link?.params);
  const [typed, bind] = useForm({ name: "", password: "", email: mailed.get("email") ?? "", invitation: invited });
  const { name, password, email, invitation, user = fresh ? userNameFor(name) : created } = typed;
  const [error, setError] = useState(null);
  const [busy, setBusy] = useState(false);

  const submit = async (event) => {
    event.preventDefault();
    const account = { user: user.trim(), password, device_name: deviceName(), ...(fresh && invitation && { invitation: invitation.trim() }) };
    if (fresh && mails && email.trim()) Object.assign(account, { email: email.trim(), email_proof: mailed.get("proof") ?? "", locale });
    const mistake = fresh ? checkNew(account) : null;
    setError(mistake && describeFailure(mistake));
    if (mistake) return;
    setBusy(true);
    const onCreated = () => {
      setCreated(account.user);
      setFresh(false);
    };
    try {
      const session = await (fresh ? register(nodes, storage, account, { name: name.trim(), offer, onCreated }) : signIn(nodes, storage, account));
      await checkName(session, account.user);
      const unnamed = (fresh || created === account.user) && !offer?.registers;
      if (unnamed && name.trim()) await session.http("PUT", "/v1/profile", { name: name.trim() }).catch(() => {}); // the settings can do it later
      const joined = offer && (await accept(nodes, session, offer));
      if (joined) history.replaceState(null, "", addressOf(offer.conv));
      onSession(session, joined ? null : link);
    } catch (failure) {
      setBusy(false);
      setError(offer && failure.code === "not_found" ? { text: t("invitations.expired") } : describeFailure(failure));
    }
  };
  const swap = (event) => {
    event.preventDefault();
    setError(null);
    setFresh(!fresh);
  };
  if (forgot) return html`<${ForgotPassword} nodes=${nodes} address=${user.includes("@") ? user : ""} link=${link} onBack=${() => setForgot(false)} />`;
  const forget = (event) => {
    event.preventDefault();
    setForgot(true);
  };
  const field = (id) => ({ ...bind(id), error: error?.field === id && error.text });
  const shown = offer?.state === "open";
  const toJoin = signInMethods.passwords ? t("auth.signInOrCreateToJoin") : t("auth.signInToJoin");
  const why = created ? t("twoFactor.accountCreated") : (reason ?? (offer && !shown ? toJoin : null));
  const swapLink = (text) => html`<a href="#" onClick=${swap}>${text}</a>`;
  const newcomers = registration === "closed" ? t("auth.askForAccount") : rich("auth.noAccount", { link: swapLink });
  const askForReset = hasProviders ? t("auth.forgotPasswordOrSSO") : t("auth.forgotPassword");
  const action = fresh ? t("auth.createAccount") : t("common.signIn");
  const actionAndJoin = fresh ? t("auth.createAccountAndJoin") : t("auth.signInAndJoin");
  const top = html`${shown ? html`<${Offer} offer=${offer} />` : html`<${Heading} title=${action} />`}
    ${why && !fresh && html`<p class="note" role="status">${why}</p>`}
    ${link?.kind === "refused" && html`<${SignInError} value=${link.value} />`}
    <${Providers} link=${link} required=${error?.suspended} />`;
  if (!signInMethods.passwords) return html`<${AuthLayout} inviting=${shown}>${top}<p class="soft">${t("auth.ssoOnly")}</p><//>`;
  return html`<${AuthLayout} inviting=${shown} onSubmit=${submit}>${top}
    ${fresh && html`<${Field} ...${field("name")} label=${t("auth.yourName")} autocomplete="name" dir="auto" maxlength="60" autofocus />`}
    ${fresh && mails && html`<${Field} ...${field("email")} ...${emailAddress} label=${t("address.optional")} hint=${t("address.signUpHint")} />`}
    <${Field} ...${field("user")} value=${user} label=${t("common.username")} dir="ltr" autocomplete="username" autocapitalize="none"
      spellcheck="false" required autofocus=${!fresh && !hasProviders} hint=${fresh && t("auth.usernameHint")} />
    <${Field} ...${field("password")} label=${t("common.password")} ...${fresh ? newPassword : oldPassword} />
    ${!fresh && html`<p class="soft">${mails ? html`<a href="#" onClick=${forget}>${t("address.forgot")}</a>` : askForReset}</p>`}
    ${fresh && registration === "invite" && !invited && !offer?.registers && html`<${Field} ...${bind("invitation")} label=${t("auth.inviteCode")}
      dir="ltr" autocomplete="off" spellcheck="false" required hint=${t("auth.inviteCodeHint")} />`}
    ${error?.text && !error.field && html`<p class="note bad" role="alert"><${Icon} name="alert" />${error.text}</p>`}
    <button class="btn wide ${error?.suspended ? "" : "main"}" disabled=${busy}>${offer ? actionAndJoin : action}</button>
    <p class="soft">${fresh ? rich("auth.haveAccount", { link: swapLink }) : newcomers}</p>
  <//>`;
}

/** @param {{offer: import("../invitations/preview.js").Offered}} props */
const Offer = ({ offer }) => html`<div class="offer"><${InvitationAvatar} picture=${offer.picture} room id=${offer.conv} size="xl" />
  <h1 dir="auto">${titleOf(offer)}</h1>
  ${offer.topic && html`<p dir="auto">${offer.topic}</p>`}<p class="soft terms">${termsOf(offer)}
    ${offer.guest && offer.registers && html`<span>${t("invitations.joinAsGuest")}</span>`}</p><${Inviter} offer=${offer} /></div>`;
