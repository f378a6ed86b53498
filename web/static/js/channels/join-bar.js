import { html, useState } from "../ui/view.js";
import { errorText } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { join } from "./directory.js";

/**
 * Replaces the composer while a user previews a public channel. It disappears when the conversation list reports the membership.
 * @param {{model: import("../state/model.js").Model, room: import("../state/room.js").Room}} props
 */
export function JoinBar({ model, room }) {
  const [busy, setBusy] = useState(false);
  const [failure, setFailure] = useState(null);
  const onClick = async () => {
    setBusy(true);
    setFailure(null);
    await join(model, room.id).catch((error) => setFailure(errorText(error)));
    await room.loadInfo();
    setBusy(false);
  };
  return html`<div class="closed join-bar">
    ${failure ? html`<p class="note bad" role="alert">${failure}</p>` : html`<p>${t("channels.previewing")}</p>`}
    <button class="btn main" disabled=${busy} onClick=${onClick}>${t("channels.join")}</button></div>`;
}
