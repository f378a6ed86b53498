import { html, useState } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { FormDialog } from "../ui/dialog.js";
import { Name } from "./components.js";

/**
 * Asks about each file whose location cannot be removed, one at a time. A file that the user declines stays in its place, with its error.
 * @param {{pieces: readonly import("../../sdk/index.js").FileUpload[]}} props
 */
export function LocationQuestion({ pieces }) {
  const [answered, setAnswered] = useState([]);
  const piece = pieces.find(({ error }) => error?.reason === "file_location" && !answered.includes(error));
  if (!piece) return null;
  const { key, error, attachment } = piece;
  return html`<${FormDialog} key=${key} title=${t("attachments.locationTitle")} button=${t("forward.sendAnyway")} danger
    run=${() => piece.allowLocation()} onClose=${() => setAnswered([...answered, error])}>
    <${Name} name=${attachment.name} /><p>${t("attachments.locationWarning")}</p><//>`;
}
