import { addressOf } from "../shell/links.js";

/**
 * Opens the thread of a message that is shown only there, and returns whether it did. Links, search results and quotes lead to such replies.
 * @param {import("../state/room.js").Room} room @param {number} seq @param {{seq?: number}} place @param {(address: string) => void} go
 */
export async function openReply(room, seq, place, go) {
  const asked = location.href;
  const [entry] = (await room.client.history(room.id, { after: seq - 1, limit: 1 }).catch(() => {}))?.entries ?? [];
  if (entry?.seq !== seq || !entry.only || location.href !== asked) return false;
  const address = addressOf(room.id, "thread", seq);
  if (place.seq === seq) history.replaceState(history.state, "", address); // or Back would lead here again
  go(address);
  return true;
}
