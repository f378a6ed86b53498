// "Continue with …": signing in by an account at the company's identity provider. The node does the rest, and sends the
// browser back with a ticket or with the reason why not.
import { html, useEffect, useRef } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import "../ui/extra-icons.js";
import { Icon } from "../ui/icons.js";

/** @type {{passwords: boolean, email?: boolean, providers: {id: string, name: string}[]}} */
export const signInMethods = JSON.parse(document.querySelector('meta[name="sign-in"]')?.getAttribute("content") || '{"passwords":true,"providers":[]}');

export const hasProviders = signInMethods.providers.length > 0;

/** Reports whether a sign-in had the right password, which a link to single sign-on has suspended. @param {any} error */
export const isSuspendedPassword = (error) => error.code === "unauthenticated" && error.reason === "password_sign_in_disabled";

/** @type {Record<string, (name: string) => string>} */
const refusals = {
  denied: (name) => t("auth.ssoDenied", { name }),
  disabled: () => t("auth.ssoDisabled"),
  expired: () => t("auth.ssoExpired"),
  unavailable: (name) => t("auth.ssoUnavailable", { name }),
  failed: (name) => t("auth.ssoFailed", { name }),
};

/** Says why a sign-in has failed. Anybody can write such a link, so it only chooses among texts. @param {{value: string}} props */
export function SignInError({ value }) {
  const [id, reason] = value.split("/");
  const provider = signInMethods.providers.find((p) => p.id === id);
  if (!provider) return null;
  const text = refusals[Object.keys(refusals).includes(reason) ? reason : "failed"](provider.name);
  return html`<p class="note bad" role="alert"><${Icon} name="alert" /><span>${text}</span></p>`;
}

/** Lets the server see whether the invitation is for a guest before it creates an account. @param {{kind: string, value: string} | null} [link] */
function showToServer(link) {
  if (!signInMethods.providers.length || (link?.kind !== "join" && link?.kind !== "invite")) return;
  const value = link.value.replace(/[^\w%]+/g, encodeURIComponent); // the escapes of a link to a conversation are still in it
  document.cookie = `chatnode_invitation=${link.kind}=${value}; path=/v1/sign-in/; samesite=lax`;
}

/** An invitation is a secret, so it waits in this tab instead of going to the provider. @param {{kind: string, value: string} | null} [link] */
function keep(link) {
  showToServer(link);
  try {
    if (link?.kind === "join" || link?.kind === "verify") sessionStorage.setItem("link", `#${link.kind}=${link.value}`);
  } catch {
    // The link can be opened again.
  }
}

/**
 * @param {object} props
 * @param {{kind: string, value: string} | null} [props.link]
 * @param {boolean} [props.required] the user has just tried a suspended password, and is led to the buttons instead
 */
export function Providers({ link, required }) {
  const list = useRef(null);
  useEffect(() => void (required && list.current?.querySelector("a").focus()), [required]);
  useEffect(() => showToServer(link), [link]); // the button can also be opened in a new tab
  const { providers, passwords } = signInMethods;
  const next = location.pathname === "/" ? "" : `?next=${encodeURIComponent(location.pathname)}`;
  const button = ({ id, name }) =>
    html`<a class="btn wide ${passwords && !required ? "" : "main"}" href="/v1/sign-in/${id}${next}" onClick=${() => keep(link)}><${Icon} name="key" s />
      <span>${t("auth.continueWith", { name })}</span></a>`;
  if (!hasProviders) return required && html`<p class="note bad" role="alert">${t("auth.ssoGone")}</p>`;
  return html`<div class="providers" ref=${list}>${required && html`<p class="note warn" role="alert">${t("auth.useSSO")}</p>`}
    ${providers.map(button)}${passwords && html`<p class="or">${t("auth.or")}</p>`}</div>`;
}
