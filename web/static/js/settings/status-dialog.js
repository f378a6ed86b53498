import { html } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { Dialog } from "../ui/dialog.js";
import { IconButton } from "../ui/icon-button.js";
import { Availability } from "./availability.js";

/** Sets the status and do not disturb without leaving the conversation. @param {{model: import("../state/model.js").Model, onClose: () => void}} props */
export const StatusDialog = ({ model, onClose }) =>
  html`<${Dialog} label=${t("settings.availability")} onClose=${onClose}><div class="dlg status-dialog">
    <header><h2 class="grow">${t("settings.availability")}</h2><${IconButton} icon="close" label=${t("common.close")} hint="Esc" onClick=${onClose} /></header>
    <${Availability} model=${model} /></div><//>`;
