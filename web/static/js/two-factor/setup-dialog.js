import { html, useState } from "../ui/view.js";
import { UserError } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { deviceName } from "../lib/device-name.js";
import { CopyButton } from "../messages/copy-button.js";
import { Field } from "../ui/field.js";
import { useForm } from "../ui/form.js";
import { QRImage } from "../ui/qr-image.js";
import { FactorForm } from "./factor-form.js";
import { codeFields, usePasskeyPrompt } from "./inputs.js";

/** @import { FactorChallenge, FactorKind, FactorProof } from "../../sdk/two-factor.js" */

/** The name of each kind of factor. */
export const kindNames = { totp: t("twoFactor.app"), passkey: t("twoFactor.passkey") };

/** @param {{secret: string, uri: string, qr: string[]}} props */
const AppSecret = ({ secret, uri, qr }) => html`<p>${t("twoFactor.scan")}</p>
  <div class="factor-secret"><${QRImage} grid=${qr.map((row) => [...row].map(Number))} label=${t("twoFactor.qrCode")} />
    <p><code class="mono" dir="ltr" translate="no">${secret.replace(/.{4}(?=.)/g, "$& ")}</code>
      <${CopyButton} text=${secret} label=${t("twoFactor.copyKey")} /></p></div>
  ${matchMedia("(pointer: coarse)").matches && uri.startsWith("otpauth:") && html`<a class="btn wide" href=${uri}>${t("twoFactor.openApp")}</a>`}`;

/**
 * Adds an authenticator app or a passkey.
 * @param {object} props
 * @param {string} props.title
 * @param {string} [props.intro]
 * @param {Partial<Record<FactorKind, FactorChallenge>>} props.initial a challenge for each kind that the user may choose
 * @param {(kind: FactorKind) => Promise<FactorChallenge>} props.newChallenge
 * @param {(proof: FactorProof) => Promise<unknown>} props.submit
 * @param {() => void} props.onClose
 */
export function SetupDialog({ title, intro, initial, newChallenge, submit, onClose }) {
  const kinds = Object.keys(initial);
  const [challenges, setChallenges] = useState(initial);
  const [kind, setKind] = useState(kinds[0]);
  const [typed, bind] = useForm({ passkey_name: deviceName() });
  const passkey = usePasskeyPrompt(kind);
  const [challenge, isApp] = [challenges[kind], kind === "totp"];
  const run = async () => {
    try {
      await submit(isApp ? { challenge: challenge.challenge, code: typed.totp } : await passkey.create(challenge, typed.passkey_name.trim()));
    } catch (error) {
      if (error.reason !== "challenge_expired") throw error;
      setChallenges({ ...challenges, [kind]: await newChallenge(kind) });
      throw isApp ? new UserError(t("twoFactor.scanAgain")) : error;
    }
  };
  const choice = (/** @type {string} */ name) =>
    html`<button type="button" aria-pressed=${name === kind} autofocus=${name === kind} onClick=${() => setKind(name)}>${kindNames[name]}</button>`;
  return html`<${FactorForm} key=${kind} title=${title} button=${isApp ? t("twoFactor.verify") : t("twoFactor.createPasskey")} run=${run} onClose=${onClose}>
    ${intro && html`<p>${intro}</p>`}
    ${kinds.length > 1 && html`<div class="seg" role="group" aria-label=${title}>${kinds.map(choice)}</div>`}
    ${isApp
      ? html`<${AppSecret} ...${challenge.totp} /><${Field} ...${bind("totp")} ...${codeFields.totp} hint=${t("twoFactor.codeHint")} />`
      : html`<p class="soft">${t("twoFactor.passkeyHint")}</p>
        <${Field} ...${bind("passkey_name")} label=${t("twoFactor.passkeyName")} dir="auto" maxlength="100" autocomplete="off" />`}<//>`;
}
