import { html } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { FormDialog } from "../ui/dialog.js";

// Asks before a message is deleted.
export function DeleteDialog({ model, room, item: { seq }, takenBack, onClose }) {
  const erase = () => model.client.erase(room.id, seq).then(() => takenBack({ type: "redact", target: seq }));
  return html`<${FormDialog} title=${t("messages.deleteTitle")} button=${t("common.delete")} danger onClose=${onClose}
    run=${erase}><p>${t("messages.deleteWarning")}</p><//>`;
}
