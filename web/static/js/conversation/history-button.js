import { html } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { IconButton } from "../ui/icon-button.js";

const labels = { broken: t("conversation.historyMismatch"), verified: t("conversation.historyVerified") };

/**
 * Opens the history verification panel. It stands out only if the verification has failed.
 * @param {{state: string, pressed: boolean, onClick: () => void}} props
 */
export function HistoryButton({ state, pressed, onClick }) {
  const broken = state === "broken";
  return html`<${IconButton} class=${broken ? "tool bad" : "tool wide"} icon=${broken ? "alert" : "seal"}
    label=${labels[state] ?? t("conversation.verifyHistory")} aria-pressed=${pressed} onClick=${onClick} />`;
}
