import { html } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { IconButton } from "../ui/icon-button.js";

/** Opens the history verification panel after the verification has failed. @param {{pressed: boolean, onClick: () => void}} props */
export const HistoryAlert = ({ pressed, onClick }) =>
  html`<${IconButton} class="tool bad" icon="alert" label=${t("conversation.historyMismatch")} aria-pressed=${pressed} onClick=${onClick} />`;
