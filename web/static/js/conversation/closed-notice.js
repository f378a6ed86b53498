import { html } from "../ui/view.js";
import { JoinBar } from "../channels/join-bar.js";
import { UnsentDraft } from "../drafts/unsent.js";
import { failures } from "../messages/use-messages.js";

/**
 * Replaces the composer when the user cannot post. It says why, or offers to join a public channel.
 * @param {{model: import("../state/model.js").Model, room: import("../state/room.js").Room}} props
 */
export function ClosedNotice({ model, room }) {
  const { info, row, draft } = room;
  const outside = row.role ? row.role === "none" : info?.non_member;
  const mayJoin = info?.listed && outside && !row.deleted;
  return html`${mayJoin ? html`<${JoinBar} model=${model} room=${room} />` : html`<p class="closed">${whyClosed(room)}</p>`}<${UnsentDraft} draft=${draft} />`;
}

/** @param {import("../state/room.js").Room} room */
function whyClosed({ history, row, ended, writable }) {
  if (history?.state === "broken") return "Writing is paused here until you have looked at the history.";
  if (writable) return "Only admins can post here.";
  if (row.deleted) return "This conversation was deleted.";
  if (ended === "not_found" && !row.head) return "There is no such conversation, or you are not in it.";
  return failures[ended]?.[0] ?? "You can only read here.";
}
