// Signing in and making an account, also on the way into a conversation.
import { html, useState } from "../ui/view.js";
import { newID } from "../../sdk/ids.js";
import { Session } from "../../sdk/index.js";
import { Inviter, obstacleOf, InvitationAvatar, termsOf, titleOf, useInvitation } from "../invitations/preview.js";
import { deviceName } from "../lib/device-name.js";
import { folded } from "../people/names.js";
import { addressOf } from "../shell/links.js";
import { Field } from "../ui/field.js";
import { newPassword, oldPassword, useForm } from "../ui/form.js";
import { Icon } from "../ui/icons.js";
import { AuthLayout, fact, Heading } from "./layout.js";
import { Providers, SignInError, signInMethods } from "./sso.js";


const texts = {
  unauthenticated: "User name or password is wrong.",
  rate_limited: "Too many tries. Wait a minute.",
  exists: "This name is taken. Choose another one.",
  unavailable: "The server does not answer. Try again in a moment.",
  busy: "The server is busy. Try again in a moment.",
};

const isName = (text) => /^[a-z0-9][a-z0-9._-]{1,29}$/i.test(text);
const sentence = (text) => `${text.charAt(0).toUpperCase()}${text.slice(1).replace(/\.?$/, ".")}`;

/** A user name that is offered for a name: its first word, if that can be one. @param {string} name */
function userNameFor(name) {
  const [first] = folded(name).trim().replace(/['’]/g, "").split(/\s/);
  return isName(first) ? first : "";
}

/** Checks the user name and password of a new account by the server's rules. Returns the error to show, if any. */
function checkNew({ user, password }) {
  if (!isName(user)) return { field: "user", text: "Use 2 to 30 of a-z, 0-9 and . - _ and start with a letter or digit." };
  if ([...password].length < 8) return { field: "password", text: "The password is too short. Use at least 8 characters." };
  if (new Blob([password]).size > 1024) return { field: "password", text: "The password is too long." };
  return undefined;
}

/** Returns the field that a server error refers to, or undefined for the whole form. */
function fieldOf({ code }, fresh) {
  if (!fresh) return code === "unauthenticated" ? "password" : undefined;
  if (code === "exists") return "user";
  return code === "invalid" ? "name" : undefined; // checkNew has accepted the other fields
}

/** onSession gets the session, and the link if that still has to be dealt with. */
export function SignIn({ nodes, storage, onSession, reason, link }) {
  const offer = useInvitation(nodes, link?.kind === "join" ? link.value : undefined);
  const [passed, pass] = useState(false); // the user knows that the link leads nowhere
  if (link?.kind === "reset") return html`<${Reset} nodes=${nodes} storage=${storage} ticket=${link.value} onSession=${onSession} />`;
  if (offer?.state === "waiting") return html`<${AuthLayout}><p class="soft" role="status">Opening the invitation…</p><//>`;
  const [heading, why] = (offer && !passed && obstacleOf(offer)) || [];
  if (heading)
    return html`<${AuthLayout}><${Heading} title=${heading} /><p>${why}</p>
      ${offer?.state === "failed" && html`<button type="button" class="btn main wide" onClick=${offer.again}>Try again</button>`}
      <button type="button" class="btn wide" onClick=${() => pass(true)}>Sign in</button><//>`;
  return html`<${Account} nodes=${nodes} storage=${storage} onSession=${onSession} reason=${reason} link=${link} offer=${passed ? null : offer} />`;
}

/** Makes an account. Only a cluster that can show an offer is sure to take the name along with it. */
async function register(nodes, storage, account, name, offer) {
  if (offer?.registers) return Session.register(nodes, { ...account, name, join: `${offer.conv}/${offer.code}` }, storage);
  const session = await Session.register(nodes, account, storage);
  if (name) await session.http("PUT", "/v1/profile", { name }).catch(() => {}); // the settings can do it later
  return session;
}

/** Under another name this browser would know nothing of the user's private conversations, and believe all that it is shown of them. */
async function checkName(session, typed) {
  if (typed.includes("@") || session.user === typed.toLowerCase()) return; // an address stands for an id that only the server knows
  await session.signOut().catch(() => {});
  throw new Error("The server takes you for somebody else. Tell whoever runs it");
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
  const [typed, bind] = useForm({ name: "", password: "", invitation: invited });
  const { name, password, invitation, user = fresh ? userNameFor(name) : "" } = typed;
  const [error, setError] = useState(null);
  const [busy, setBusy] = useState(false);

  const submit = async (event) => {
    event.preventDefault();
    const account = { user: user.trim(), password, device_name: deviceName(), ...(fresh && invitation && { invitation: invitation.trim() }) };
    const mistake = fresh ? checkNew(account) : null;
    setError(mistake);
    if (mistake) return;
    setBusy(true);
    try {
      const session = await (fresh ? register(nodes, storage, account, name.trim(), offer) : Session.signIn(nodes, account, storage));
      await checkName(session, account.user);
      const joined = offer && (await accept(nodes, session, offer));
      if (joined) history.replaceState(null, "", addressOf(offer.conv));
      onSession(session, joined ? null : link);
    } catch (failure) {
      setBusy(false);
      const ended = offer && failure.code === "not_found" && obstacleOf({ ...offer, state: "ended" })?.join(". ");
      setError({ field: fieldOf(failure, fresh), text: ended || texts[failure.code] || sentence(failure.message) });
    }
  };
  const swap = (event) => {
    event.preventDefault();
    setError(null);
    setFresh(!fresh);
  };
  const field = (id) => ({ ...bind(id), error: error?.field === id && error.text });
  const shown = offer?.state === "open";
  const why = reason ?? (offer && !shown ? `Sign in ${signInMethods.passwords ? "or make an account " : ""}to join the conversation.` : null);
  const other = (text) => html`<a href="#" onClick=${swap}>${text}</a>`;
  const newcomers = registration === "closed" ? "New here? Ask an administrator for an account." : html`New here? ${other("Make an account")}`;
  const top = html`${shown ? html`<${Offer} offer=${offer} />` : html`<${Heading} title=${fresh ? "Make an account" : "Sign in"} />`}
    ${why && !fresh && html`<p class="note" role="status">${why}</p>`}
    ${link?.kind === "refused" && html`<${SignInError} value=${link.value} />`}
    <${Providers} link=${link} />`;
  if (!signInMethods.passwords) return html`<${AuthLayout} inviting=${shown}>${top}<p class="soft">You sign in with the account that you have there.</p><//>`;
  return html`<${AuthLayout} inviting=${shown} onSubmit=${submit}>${top}
    ${fresh && html`<${Field} ...${field("name")} label="Your name" autocomplete="name" dir="auto" maxlength="60" autofocus />`}
    <${Field} ...${field("user")} value=${user} label="User name" autocomplete="username" autocapitalize="none" spellcheck="false" required
      autofocus=${!fresh && signInMethods.providers.length === 0} hint=${fresh && "2 to 30 of a-z, 0-9 and . - _ It can’t be changed later."} />
    <${Field} ...${field("password")} label="Password" ...${fresh ? newPassword : oldPassword} />
    ${!fresh && html`<p class="soft">Forgot your password? Ask an administrator for a reset link.</p>`}
    ${fresh && registration === "invite" && !invited && !offer?.registers && html`<${Field} ...${bind("invitation")} label="Invitation"
      autocomplete="off" spellcheck="false" required hint="Ask an administrator for one." />`}
    ${error && !error.field && html`<p class="note bad" role="alert"><${Icon} name="alert" />${error.text}</p>`}
    <button class="btn main wide" disabled=${busy}>${fresh ? "Make account" : "Sign in"}${offer && " and join"}</button>
    <p class="soft">${fresh ? other("I have an account") : newcomers}</p>
  <//>`;
}

/** @param {{offer: import("../invitations/preview.js").Offered}} props */
const Offer = ({ offer }) => html`<div class="offer"><${InvitationAvatar} picture=${offer.picture} room id=${offer.conv} size="xl" />
  <h1 dir="auto">${titleOf(offer)}</h1>
  ${offer.topic && html`<p dir="auto">${offer.topic}</p>`}<p class="soft terms">${termsOf(offer)}</p><${Inviter} offer=${offer} /></div>`;

// Chooses a new password, by a link that holds once.
function Reset({ nodes, storage, ticket, onSession }) {
  const [{ password }, bind] = useForm({ password: "" });
  const [error, setError] = useState(null);
  const submit = async (event) => {
    event.preventDefault();
    setError(null);
    try {
      onSession(await Session.byTicket(nodes, { ticket, new_password: password, device_name: deviceName() }, storage));
    } catch (failure) {
      const used = "This link was used already, or has ended. Ask for another one.";
      setError(failure.code === "unauthenticated" ? used : sentence(failure.message));
    }
  };
  return html`<${AuthLayout} onSubmit=${submit}><${Heading} title="Choose a password" />
    <${Field} ...${bind("password")} label="New password" ...${newPassword} autofocus error=${error} />
    <button class="btn main wide">Save and sign in</button><//>`;
}
