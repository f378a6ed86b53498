// Decisions of the call interface that need no page.

/** @import { Room } from "../state/room.js" */

/** Whether the user may start or join a call in a conversation. @param {Room} room */
export function mayCall(room) {
  if (room.private || room.saved) return false;
  const belongs = room.direct || (room.row.role ?? "none") !== "none"; // a direct conversation begins with its first call
  return belongs && room.mayPost && !room.row.blocked;
}

/** Formats the time since the start of a call as in "3:07" or "1:03:07". @param {number} ms @param {string} locale */
export function elapsedText(ms, locale) {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  const parts = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60];
  return parts.slice(parts[0] ? 0 : 1).map((n, i) => n.toLocaleString(locale, { minimumIntegerDigits: i ? 2 : 1 })).join(":");
}

/** Returns the number of columns that makes the pictures in a grid largest. @param {number} tiles @param {number} width @param {number} height */
export function columnsFor(tiles, width, height) {
  const aspect = 4 / 3; // tiles crop their pictures, so they may be narrower than a camera's 16:9
  const pictureWidth = (/** @type {number} */ columns) => Math.min(width / columns, (height / Math.ceil(tiles / columns)) * aspect);
  let best = 1;
  for (let columns = 2; columns <= tiles; columns++) if (pictureWidth(columns) > pictureWidth(best)) best = columns;
  return best;
}
