// Reads the unread messages of a conversation without opening it, which would subscribe to it and clear "marked as unread".
import { useEffect, useState } from "../ui/view.js";
import { debounce } from "../../sdk/search/debounce.js";
import { isLiving } from "../../sdk/state/entries.js";
import { readPage } from "../../sdk/state/history.js";
import { markedMessage } from "../conversation/unread-mark.js";
import { errorText } from "../i18n/error-text.js";
import { readUnreadReplies } from "./unread-replies.js";

/** @import { Noted } from "../../sdk/state/entries.js" */
/** @import { Model } from "../state/model.js" */
/** @import { Room } from "../state/room.js" */
/**
 * @typedef {object} Unread
 * @property {Room["row"]} row the row for which the messages were read
 * @property {Noted[]} messages
 * @property {import("./unread-replies.js").UnreadReplies[]} threads
 * @property {Noted[]} quoted the messages that those refer to
 * @property {boolean} more
 * @property {string} [error]
 */

const pagesMax = 4; // joins and deleted messages can fill whole pages
const refreshPause = 500; // ms

/** Returns the sequence number after which a conversation is unread. @param {Model} model @param {Room["row"]} row */
async function startOf(model, row) {
  if (!row.marked_unread) return row.read;
  return Math.min(row.read, ((await markedMessage(model, row.conv)) ?? row.last?.seq ?? row.head) - 1);
}

/** @param {Model} model @param {Room} room @param {number} limit @returns {Promise<Unread>} */
async function readUnread(model, { id, row }, limit) {
  const read = (query) => readPage(model.client, id, query);
  const found = [];
  let after = await startOf(model, row);
  let more = row.unread > 0 || !!row.marked_unread;
  for (let pages = 0; more && found.length <= limit && pages < pagesMax; pages++) {
    const page = await read({ after, limit: pages ? 100 : limit + 1 });
    found.push(...page.entries.filter(isLiving));
    [after, more] = [page.to ?? page.entries.at(-1)?.seq ?? page.head, page.more];
  }
  const answers = row.threads ? (await read({ view: "answers", limit: undefined })).entries : [];
  const messages = found.slice(0, limit);
  const repliesOf = async ({ seq }) => {
    const replies = await readUnreadReplies(model.client, id, seq, limit);
    return { ...replies, entries: replies.entries.filter((reply) => !messages.some((message) => message.seq === reply.seq)) };
  };
  const threads = await Promise.all(answers.slice(0, limit).map(repliesOf));
  const targets = new Set([...messages, ...threads.flatMap(({ entries }) => entries)].map(({ target }) => target).filter(Boolean));
  const quote = async (seq) => found.find((entry) => entry.seq === seq) ?? (await read({ after: seq - 1, limit: 1, view: "messages" })).entries;
  const quoted = (await Promise.all([...targets].map(quote))).flat();
  return { row, messages, threads, quoted, more: more || found.length > limit || answers.length > limit || threads.some((one) => one.more) };
}

/** Returns the unread messages that this device has stored. @param {Room} room @param {number} limit @returns {Promise<Unread>} */
async function storedUnread(room, limit) {
  await room.restore();
  const { row, log } = room;
  const stored = log.newest?.entries ?? [];
  const fromStart = log.newest && (log.newest.first || log.newest.low <= row.read + 1); // marking later messages as read would cover the missing ones
  const messages = stored.filter((entry) => fromStart && isLiving(entry) && entry.seq > row.read).slice(0, limit);
  return { row, messages, threads: [], quoted: stored, more: messages.length < row.unread };
}

/**
 * Returns the first unread messages, or null until they are loaded, and a function that reads them again.
 * @param {Model} model @param {Room} room @param {number} limit @returns {[Unread | null, () => void]}
 */
export function useUnread(model, room, limit) {
  const [loaded, setLoaded] = useState(null);
  const offline = model.status.interrupted;
  const version = () => [room.row.head, room.row.read, room.row.unread, room.row.threads, room.row.answer, limit, offline, model.privacy?.locked].join();
  const outdated = loaded?.version !== version();
  const load = async () => {
    const asked = { version: version(), limit };
    const known = async () => loaded ?? storedUnread(room, limit);
    const failed = async (error) => ({ ...(await known()), error: errorText(error) });
    return { ...(await (offline ? known() : readUnread(model, room, limit).catch(failed))), ...asked };
  };
  // Further changes do not restart a request, so a busy conversation gets its turn.
  useEffect(() => outdated && debounce(loaded?.limit === limit ? refreshPause : 0, load, setLoaded), [outdated, loaded, limit, offline]);
  return [loaded, () => setLoaded(null)];
}
