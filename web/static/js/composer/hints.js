import { html } from "../ui/view.js";
import { structureOf } from "../../sdk/index.js";
import { t } from "../i18n/translate.js";
import { endsInCode } from "../messages/markdown.js";
import { mentionsOf } from "./mentions.js";

/**
 * The notes above the composer about the text that is being written. `left` is the number of characters left, or null far from the limit.
 * @param {{model: import("../state/model.js").Model, room: import("../state/room.js").Room, edit: any, text: string, left: number | null}} props
 */
export function Hints({ model, room, edit, text, left }) {
  const addsMention = edit && mentionsOf(text, room, model.people).some((user) => !structureOf(edit.message).mentions?.includes(user));
  return [
    endsInCode(text) && html`<p class="left" role="status">${t("composer.inCodeBlock", { fence: "```" })}</p>`,
    addsMention && html`<p class="left" role="status">${t("composer.mentionInEdit")}</p>`,
    left !== null && html`<p class=${left < 0 ? "left over" : "left"} role="status">
      ${left < 0 ? t("composer.charactersOver", { count: -left }) : t("composer.charactersLeft", { count: left })}</p>`,
  ];
}
