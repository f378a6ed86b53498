// Opens the last conversation where a wide window would otherwise show none: at the start, and after the settings or a page were closed.
// A phone shows the list instead, which has what needs the user.
import { useEffect, useRef, useState } from "../ui/view.js";
import { countOf } from "../list/sections.js";
import { fields } from "./keyboard.js";
import { addressOf } from "./links.js";
import { here, phone } from "./place.js";

/** @import { Model } from "../state/model.js" */
/** @import { Room } from "../state/room.js" */

const storageKey = "last-open";

/** Returns the user's last conversation, or else a default channel, or else one in which nothing waits for them. @param {Model} model @param {unknown} last */
function conversationToResume(model, last) {
  // Opening a conversation would remove the user's mark.
  const rooms = model.list().filter(({ row }) => !row.marked_unread && !row.archived);
  // Members are not told which channels are the default ones, but those have the most members.
  const isGeneral = (/** @type {Room} */ room) => Number(model.title(room).toLowerCase() === "general");
  const channels = rooms.filter(({ row }) => row.kind === "channel");
  channels.sort((a, b) => (b.row.member_count ?? 0) - (a.row.member_count ?? 0) || isGeneral(b) - isGeneral(a));
  return rooms.find(({ id }) => id === last) ?? channels[0] ?? rooms.find((room) => !countOf(model, room));
}

/**
 * Returns true while a conversation may still be opened.
 * @param {Model} model @param {Record<string, any>} place @param {(address: string) => void} replace
 */
export function useResume(model, place, replace) {
  const [last, setLast] = useState(/** @type {unknown} */ (undefined)); // until the storage has answered
  const [declined, setDeclined] = useState(null); // the place that stays empty
  useEffect(() => void model.storage.get(storageKey).catch(() => {}).then((stored) => setLast((known) => known ?? stored ?? "")), [model]);
  useEffect(() => {
    if (!place.conv) return;
    setLast(place.conv);
    model.storage.set(storageKey, place.conv).catch(() => {}); // the next start then opens a default channel
  }, [place.conv]);

  // A user who has just left a conversation, or gone back in the browser, has asked for the empty place.
  const cameFromConversation = useRef(false);
  const isEmpty = here() === "/";
  if (!isEmpty) cameFromConversation.current = !!place.conv;
  const wanted = isEmpty && !place.returned && !cameFromConversation.current && declined !== place;
  // The cached list may still have a conversation that is gone, or that another device has marked as unread.
  const ready = last !== undefined && (model.loaded || model.status.interrupted);
  useEffect(() => {
    if (!wanted || !ready || here() !== "/") return; // the user may have moved on since the last render
    const busy = history.state?.link || document.querySelector("dialog[open]") || document.activeElement?.matches(fields);
    const room = !busy && !phone.matches && conversationToResume(model, last);
    if (room) replace(addressOf(room.id));
    else setDeclined(place);
  }, [wanted, ready]);
  return wanted;
}
