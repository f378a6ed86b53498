// The dialog in which a linked device approves a new one.
import { html, useEffect, useState } from "../ui/view.js";
import { UserError } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { FormDialog } from "../ui/dialog.js";
import { Field } from "../ui/field.js";
import { codeField, Failure } from "./components.js";
import { explain } from "./error-messages.js";

const codeLength = 6;
const words = {
  wrong_code: t("encryption.approvalWrongCode"),
  conflict: t("encryption.approvalCanceled"),
  canceled: t("encryption.approvalCanceled"),
  expired: t("encryption.linkTimedOut"),
  member_limit: t("encryption.tooManyDevices"),
};

/**
 * Each attempt has one guess, so after a wrong code both devices start again.
 * @param {{model: import("../state/model.js").Model, sealed: import("../../sdk/sealed/index.js").Sealed,
 *   onIn: (device: {id: string, name: string}) => void, onClose: () => void}} props
 */
export function ApproveDevice({ model, sealed, onIn, onClose }) {
  const [attempt, setAttempt] = useState(0);
  const [guest, setGuest] = useState(null);
  const [typed, setTyped] = useState("");
  const [failure, setFailure] = useState("");
  const fail = (error) => setFailure(explain(error, model, words).message);
  useEffect(() => {
    const waiting = new AbortController();
    sealed.awaitDevice({ signal: waiting.signal }).then(setGuest, (error) => waiting.signal.aborted || fail(error));
    return () => waiting.abort();
  }, [attempt]);
  useEffect(() => document.getElementById("code")?.focus(), [guest]);
  const again = () => {
    setGuest(null);
    setTyped("");
    setFailure("");
    setAttempt(attempt + 1);
  };
  // FormDialog closes when this resolves, and stays open without a word of its own for an error without a message.
  const run = async () => {
    if (failure) again();
    else if (await guest.letIn(typed).then((device) => (onIn(device), true), fail)) return;
    throw new UserError("");
  };
  const label = guest?.name ? t("encryption.codeShownOn", { device: guest.name }) : t("encryption.codeShownOnOther");
  const field = html`<${Field} id="code" label=${label} ...${codeField} value=${typed}
    onInput=${({ target }) => setTyped(target.value)} hint=${t("encryption.approvalCodeHint")} />`;
  const waits = html`<p class="note" role="status">${t("encryption.approvalWaiting")}</p>`;
  return html`<${FormDialog} title=${t("encryption.linkDevice")} button=${failure ? t("common.retry") : t("encryption.approve")} run=${run} onClose=${onClose}
    disabled=${!failure && (!guest || typed.replace(/[\s-]/g, "").length !== codeLength)}>
    <p>${t("encryption.approvalWarning")}</p>
    ${failure ? html`<${Failure} text=${failure} />` : guest ? field : waits}<//>`;
}
