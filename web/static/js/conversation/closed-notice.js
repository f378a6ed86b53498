import { html, useEffect, useState } from "../ui/view.js";
import { restrictionOf } from "../../sdk/moderation.js";
import { ArchivedBar } from "../channels/archived-bar.js";
import { JoinBar } from "../channels/join-bar.js";
import { UnsentDraft } from "../drafts/unsent.js";
import { errorText } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { dateAndTime } from "../lib/date-time.js";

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
  const unblock = () => room.set({ blocked: false }).catch((error) => onFailure(errorText(error)));
  if (row.blocked) {
    return html`<p class="closed">${t("conversation.blocked", { name: model.title(room) })}${" "}
      <button class="btn s" onClick=${unblock}>${t("conversation.unblock")}</button></p>`;
  }
  if (room.archived && !room.ended && !room.gone) {
    return html`<${ArchivedBar} model=${model} room=${room} onFailure=${onFailure} /><${UnsentDraft} draft=${draft} />`;
  }
  const outside = row.role ? row.role === "none" : info?.non_member;
  const mayJoin = info?.listed && !room.archived && outside && !row.deleted && !restriction?.banned;
  const reason = restriction?.reason && html`<br /><span>${t("conversation.restrictionReason", { reason: restriction.reason })}</span>`;
  const notice = html`<p class="closed"><span>${whyClosed(room, restriction)}</span>${reason}</p>`;
  return html`${mayJoin ? html`<${JoinBar} model=${model} room=${room} />` : notice}<${UnsentDraft} draft=${draft} />`;
}

/** Returns the user's own ban or restriction, and reopens the composer when a restriction expires. @param {Model} model @param {Room} room */
function useRestriction(model, room) {
  const [restriction, setRestriction] = useState(undefined);
  const until = room.info?.restricted_until;
  const removed = room.ended === "not_found" || room.ended === "banned" || room.row.role === "none";
  const available = model.loaded && !model.embedded && !room.direct;
  useEffect(() => {
    let current = true;
    const take = (found) => current && setRestriction(found);
    if (available && (until || removed)) restrictionOf(model.client, room.id, model.me).then(take, () => take(undefined));
    else take(undefined);
    return () => (current = false);
  }, [room, until, removed, available]);
  useEffect(() => {
    if (!restriction?.banned || !removed || room.ended === "banned") return;
    room.banned = true; // hides the messages that this device has stored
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
  if (restriction?.banned) return t("conversation.banned");
  if (history?.state === "broken") return t("conversation.pausedByMismatch");
  if (writable) return t("conversation.adminsOnly");
  if (row.deleted) return t("conversation.deleted");
  if (ended === "not_found") return row.head ? t("messages.notMember") : t("conversation.notFound");
  if (ended === "conflict") return t("conversation.serverRestored");
  if (!ended && info?.restricted_until) return t("conversation.restricted", { date: dateAndTime(info.restricted_until) });
  return t("conversation.readOnly");
}
