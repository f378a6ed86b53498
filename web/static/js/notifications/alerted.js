// Makes a message alert the user only once on this device, although every tab and the service worker may learn of it at different times.
import { kept } from "./shared.js";

/**
 * @typedef {object} Position
 * @property {string[]} places where the message appears; see {@link placesOf}
 * @property {number} seq
 * @property {number} time tells messages apart after a restore has reused their sequence numbers
 */
/** @typedef {[place: string, latest: {seq: number, time: number}][]} Latest the least recently changed first */

const placesMax = 200;

/** @type {Map<string, Latest>} by user, for a browser that refuses to store anything */
const remembered = new Map();

/** Names the main timeline and the thread in which a message appears. @param {string} conv @param {number} [thread] @param {boolean} [threadOnly] */
export const placesOf = (conv, thread, threadOnly) => [...(threadOnly ? [] : [conv]), ...(thread ? [`${conv} ${thread}`] : [])];

/**
 * Records that no message up to the given positions needs a further alert. Returns the positions that no earlier call has covered.
 * @template {Position} T @param {string} user @param {T[]} positions @returns {Promise<T[]>}
 */
export function claimAlerts(user, positions) {
  const key = `user/${user}/alerted`;
  const claim = async () => {
    const latest = new Map(/** @type {Latest | undefined} */ (await kept.get(key).catch(() => undefined)) ?? remembered.get(user));
    const isCovered = (/** @type {Position} */ { places, seq, time }) =>
      places.map((place) => latest.get(place)).some((known) => known && known.seq >= seq && known.time >= time);
    const fresh = positions.filter((position) => !isCovered(position));
    for (const position of [...fresh].sort((a, b) => a.seq - b.seq)) {
      for (const place of position.places) {
        latest.delete(place);
        latest.set(place, { seq: position.seq, time: position.time });
      }
    }
    remembered.set(user, [...latest].slice(-placesMax));
    if (fresh.length) await kept.set(key, remembered.get(user)).catch(() => {});
    return fresh;
  };
  return navigator.locks?.request("chatnode alerts", claim).catch(claim) ?? claim();
}
