// The console's sign-in page.
import { html, useState } from "../ui/view.js";
import { hasProviders, isSuspendedPassword, Providers, SignInError, signInMethods } from "../auth/sso.js";
import { errorText } from "../i18n/error-text.js";
import { LanguagePicker } from "../i18n/language-picker.js";
import { rich, t } from "../i18n/translate.js";
import { Field } from "../ui/field.js";
import { signIn, useToken } from "./auth.js";
import { commandLine } from "./components.js";

const errors = {
  timeout: t("consoleSignIn.accountUnreachable"),
  unavailable: t("consoleSignIn.accountUnreachable"),
  shutting_down: t("consoleSignIn.accountUnreachable"),
  unauthenticated: hasProviders ? t("auth.wrongCredentialsOrSSO") : t("consoleSignIn.wrongPassword"),
  forbidden: t("consoleSignIn.notAdministrator"),
  rate_limited: t("consoleSignIn.tooManyAttempts"),
};

/** @param {any} failure @returns {string} */
export const signInErrorText = (failure) => (!failure.reason?.startsWith("second_factor_") && errors[failure.code]) || errorText(failure);

/**
 * @param {object} props
 * @param {string} props.icon the URL of the logo
 * @param {{kind: string, value: string} | null} props.link the link that opened the page
 * @param {string | null} props.reason why the previous session ended
 * @param {(access: object) => void} props.onOpen
 */
export function SignIn({ icon, link, reason, onOpen }) {
  const [byToken, setByToken] = useState(false);
  const [error, setError] = useState(reason);
  const [suspended, setSuspended] = useState(false);
  const [busy, setBusy] = useState(false);
  const submit = async (event) => {
    event.preventDefault();
    setError(null);
    setSuspended(false);
    const { token, user, password } = event.target.elements;
    setBusy(true);
    try {
      onOpen(await (byToken ? useToken(token.value.trim()) : signIn(user.value.trim(), password.value)));
    } catch (failure) {
      setBusy(false);
      if (isSuspendedPassword(failure)) setSuspended(true);
      else setError(byToken && failure.code === "unauthenticated" ? t("consoleSignIn.invalidToken") : signInErrorText(failure));
    }
  };
  const switchMethod = () => {
    setError(null);
    setSuspended(false);
    setByToken(!byToken);
  };
  const withoutToken = signInMethods.passwords ? t("consoleSignIn.usePassword") : t("consoleSignIn.useAccount");
  const command = commandLine("user reset");
  const fields = byToken
    ? html`<${Field} key="token" id="token" label=${t("consoleSignIn.token")} dir="ltr" autocomplete="off" spellcheck="false" required autofocus
        error=${error} hint=${rich("consoleSignIn.tokenHint", { command: commandLine("token USER --admin") })} />`
    : html`<${Field} key="user" id="user" label=${t("common.username")} dir="ltr" autocomplete="username" autocapitalize="none" spellcheck="false"
        required autofocus />
      <${Field} key="password" id="password" label=${t("common.password")} type="password" autocomplete="current-password" required error=${error}
        hint=${hasProviders ? rich("consoleSignIn.passwordHintOrSSO", { command }) : rich("consoleSignIn.passwordHint", { command })} />`;
  return html`<main class="enter"><form class="card" onSubmit=${submit}><img src=${icon} alt="" width="40" height="40" /><h1>${t("console.title")}</h1>
    <p class="soft">${t("consoleSignIn.intro", { host: location.host })}</p>
    ${link?.kind === "refused" && html`<${SignInError} value=${link.value} />`}${!byToken && html`<${Providers} required=${suspended} />`}
    ${byToken || signInMethods.passwords
      ? html`${fields}<button class="btn ${suspended ? "" : "main"}" disabled=${busy}>
          ${busy ? t("consoleSignIn.signingIn") : t("consoleSignIn.submit")}</button>`
      : error && html`<p class="note bad" role="alert">${error}</p>`}
    <button type="button" class="btn bare" onClick=${switchMethod}>${byToken ? withoutToken : t("consoleSignIn.useToken")}</button>
    <${LanguagePicker} /></form></main>`;
}
