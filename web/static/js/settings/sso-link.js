// Links the user's account to their identity at a provider. The provider sends the browser back to this page with a code, which works only
// together with the secret that this tab has kept.
import { html, useEffect, useState } from "../ui/view.js";
import { base64url } from "../../sdk/base64url.js";
import { randomHex } from "../../sdk/ids.js";
import { sha256 } from "../../sdk/sha256.js";
import { SignInError, signInMethods } from "../auth/sso.js";
import { UserError } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { withRecentSignIn } from "../two-factor/changes.js";
import { FormDialog } from "../ui/dialog.js";
import { useRequest } from "../ui/request.js";

const attemptKey = "sso-link";

/** @param {string} provider */
function begin(provider) {
  const verifier = randomHex(32);
  sessionStorage.setItem(attemptKey, JSON.stringify({ provider, verifier }));
  location.assign(`/v1/sign-in/${provider}?link=true&challenge=${base64url(sha256(new TextEncoder().encode(verifier)))}`);
}

/** Removes the provider's answer from the address, and returns it. */
function takeAnswer() {
  const [page, query] = location.hash.split("?");
  if (query) history.replaceState(history.state, "", page);
  return new URLSearchParams(query);
}

/** @param {import("../../sdk/index.js").Session} session @param {string | null} code @param {boolean} dryRun */
async function link(session, code, dryRun) {
  const { provider, verifier } = JSON.parse(sessionStorage.getItem(attemptKey) ?? "{}");
  if (!provider) throw new UserError(t("auth.ssoExpired"));
  try {
    return { provider, ...(await session.http("POST", `/v1/sign-in/${provider}/link`, { code, verifier, dry_run: dryRun })) };
  } catch (error) {
    if (error.reason === "link_expired") throw new UserError(t("auth.ssoExpired"));
    throw error.code === "conflict" ? new UserError(t("ssoLink.conflict")) : error;
  }
}

/** @param {{model: import("../state/model.js").Model}} props */
export function SSOLink({ model: { session } }) {
  const [answer] = useState(takeAnswer);
  const [linkable, setLinkable] = useState(null); // until the server has said it
  const [offer, setOffer] = useState(null);
  const { error, run } = useRequest();
  const load = async () => {
    setLinkable((await session.http("GET", "/v1/password")).allowed ?? true);
    if (answer.has("code")) setOffer(await link(session, answer.get("code"), true));
  };
  useEffect(() => void run(load), []);
  const confirm = async () => {
    await withRecentSignIn(session, () => link(session, answer.get("code"), false));
    sessionStorage.removeItem(attemptKey);
    location.assign(`/v1/sign-in/${offer.provider}`); // linking has ended this session
  };
  const button = (/** @type {{id: string, name: string}} */ { id, name }) =>
    html`<p><button class="btn main" onClick=${() => run(() => begin(id))}>${t("auth.continueWith", { name })}</button></p>`;
  return html`${error && html`<p class="note bad" role="alert">${error}</p>`}
    ${answer.has("refused") && html`<${SignInError} value=${answer.get("refused")} />`}
    ${linkable === false && html`<p class="soft">${t("ssoLink.linked")}</p>`}
    ${linkable && html`<p>${t("ssoLink.intro")}</p>${signInMethods.providers.map(button)}`}
    ${offer && html`<${FormDialog} title=${t("ssoLink.question")} button=${t("ssoLink.link")} run=${confirm} onClose=${() => setOffer(null)}>
      <p translate="no"><b><bdi>${offer.name}</bdi></b> <bdi>${offer.email ?? offer.identity}</bdi></p>
      <p>${t("ssoLink.effect")}</p>${offer.replaces && html`<p class="note">${t("ssoLink.replaces")}</p>`}<//>`}`;
}
