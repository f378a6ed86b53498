import { html, useEffect, useState } from "../ui/view.js";
import { restrictionOf } from "../../sdk/moderation.js";
import { JoinBar } from "../channels/join-bar.js";
import { UnsentDraft } from "../drafts/unsent.js";
import { failures } from "../messages/use-messages.js";
import { deadline } from "../moderation/deadline.js";

/** @import { Model } from "../state/model.js" */
/** @import { Room } from "../state/room.js" */

const recheckMin = 1000; // ms
const recheckMax = 864e5; // ms; browsers fire a timer of more than 24 days immediately

/**
 * Replaces the composer when the user cannot post. It says why, or offers to join a public channel.
 * @param {{model: Model, room: Room, onFailure: (message: string) => void}} props
 */
export function ClosedNotice({ model, room, onFailure }) {
  const { info, row, draft } = room;
  const restriction = useRestriction(model, room);
  const unblock = () => room.set({ blocked: false }).catch((error) => onFailure(error.message));
  if (row.blocked) {
    return html`<p class="closed">You have blocked <bdi>${model.title(room)}</bdi>. <button class="btn s" onClick=${unblock}>Unblock</button></p>`;
  }
  const outside = row.role ? row.role === "none" : info?.non_member;
  const mayJoin = info?.listed && outside && !row.deleted && !restriction?.banned;
  const notice = html`<p class="closed">${whyClosed(room, restriction)}${restriction?.reason && html`<br />Reason: <bdi>${restriction.reason}</bdi>`}</p>`;
  return html`${mayJoin ? html`<${JoinBar} model=${model} room=${room} />` : notice}<${UnsentDraft} draft=${draft} />`;
}

/** Returns the user's own ban or restriction, and reopens the composer when a restriction expires. @param {Model} model @param {Room} room */
function useRestriction(model, room) {
  const [restriction, setRestriction] = useState(undefined);
  const until = room.info?.restricted_until;
  const removed = room.ended === "not_found" || room.ended === "banned" || room.row.role === "none";
  const available = model.has("moderation") && !room.direct;
  useEffect(() => {
    let current = true;
    const take = (found) => current && setRestriction(found);
    if (available && (until || removed)) restrictionOf(model.client, room.id, model.me).then(take, () => take(undefined));
    else take(undefined);
    return () => (current = false);
  }, [room, until, removed, available]);
  useEffect(() => {
    if (!restriction?.banned || !removed || room.ended === "banned") return;
    room.ended = "banned"; // hides the messages that this device has stored
    room.changed();
  }, [restriction, room.ended]);
  useEffect(() => {
    if (!until) return;
    const timer = setInterval(() => room.loadInfo(), Math.min(Math.max(until - model.client.now(), recheckMin), recheckMax));
    return () => clearInterval(timer);
  }, [room.info]);
  return restriction;
}

/** @param {Room} room @param {import("../../sdk/moderation.js").Restriction} [restriction] */
function whyClosed({ history, row, info, ended, writable }, restriction) {
  if (restriction?.banned) return "You are banned from this conversation.";
  if (history?.state === "broken") return "Writing is paused here until you have looked at the history.";
  if (writable) return "Only admins can post here.";
  if (row.deleted) return "This conversation was deleted.";
  if (ended === "not_found" && !row.head) return "There is no such conversation, or you are not in it.";
  if (!ended && info?.restricted_until) return `An admin has restricted you from posting until ${deadline(info.restricted_until)}.`;
  return failures[ended]?.[0] ?? "You can only read here.";
}
