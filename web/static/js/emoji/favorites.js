// The emoji that the user picks most, in the setting "emoji", which all their devices share.
import { inEncryptedConversation } from "./custom.js";

/** @typedef {[sign: string, score: number][]} Scores the highest first */

const defaults = "👍 ❤️ 😂 🙏 🎉 👀".split(" ");
const keptMax = 28; // four rows of the picker
const fading = 0.97; // of all scores with each pick, so that new habits win in the end
const savePause = 1000; // ms

/** @type {Scores} as the service had them last */
let shared = [];
/** @type {string[]} picks that the service does not know yet */
let picks = [];
let saveSoon = () => {};

/** @param {Scores} scores @param {string} picked @returns {Scores} */
export function withPick(scores, picked) {
  const next = new Map(scores.map(([sign, score]) => [sign, Math.round(score * fading * 1000) / 1000]));
  const score = (next.get(picked) ?? 0) + 1;
  next.delete(picked);
  /** @type {Scores} */
  const all = [[picked, score], ...[...next].slice(0, keptMax - 1)];
  return all.sort((a, b) => b[1] - a[1]);
}

/** Any program of the user's may have written the setting. @param {unknown} value @returns {Scores} */
const scoresOf = (value) =>
  (Array.isArray(value) ? value : []).filter((row) => typeof row?.[0] === "string" && row[0].length <= 64 && row[1] >= 0).slice(0, keptMax);

/** The user's emoji, the most frequent first. There are always six or more. */
export const favorites = () => [...new Set([...picks.reduce(withPick, shared).map(([sign]) => sign), ...defaults])].slice(0, keptMax);

/** @param {string} sign */
export function countPick(sign) {
  if (inEncryptedConversation()) return; // the service must not learn what is picked in a private conversation
  picks = [...picks.slice(-100), sign];
  saveSoon();
}

/**
 * Keeps the favourites of the signed-in user up to date. Returns the function that ends it.
 * @param {import("../state/model.js").Model} model
 */
export function syncFavorites({ client, session, storage }) {
  let ended = false;
  let timer = 0;
  let queue = storage.get("emoji").then((kept) => void (shared = scoresOf(kept)), () => {});
  // Picks are added to what the service has now, so that those of another device count, too.
  const exchange = async () => {
    if (ended) return;
    const { settings } = await session.http("GET", "/v1/settings");
    const counted = picks;
    const next = counted.reduce(withPick, scoresOf(settings.emoji));
    if (counted.length) await session.http("PUT", "/v1/settings/emoji", next);
    if (ended) return;
    [shared, picks] = [next, picks.slice(counted.length)];
    await storage.set("emoji", next);
  };
  const refresh = () => {
    if (client.state.phase === "online" && client.welcome.features?.includes("messages")) queue = queue.then(exchange).catch(() => {}); // the picks wait
  };
  saveSoon = () => {
    clearTimeout(timer);
    timer = setTimeout(refresh, savePause);
  };
  const stop = client.on("state", refresh);
  addEventListener("focus", refresh);
  refresh();
  return () => {
    ended = true;
    stop();
    removeEventListener("focus", refresh);
    [shared, picks] = [[], []];
  };
}
