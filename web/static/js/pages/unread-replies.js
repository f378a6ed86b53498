import { isLiving } from "../../sdk/state/entries.js";
import { readPage } from "../../sdk/state/history.js";
import { threadState } from "../../sdk/threads.js";

/**
 * @typedef {object} UnreadReplies
 * @property {import("../../sdk/state/entries.js").Noted[]} entries the first unread replies
 * @property {number} upTo the read position that covers exactly those
 * @property {boolean} more
 */

/**
 * Reads the unread replies of a thread.
 * @param {import("../../sdk/index.js").Client} client @param {string} conv @param {number} latest its latest reply @param {number} limit
 * @returns {Promise<UnreadReplies>}
 */
export async function readUnreadReplies(client, conv, latest, limit) {
  const { unread_from: first = latest } = await threadState(client, conv, latest);
  const { entries, more } = await readPage(client, conv, { view: "thread", target: latest, after: first - 1, limit });
  return { entries: entries.filter((reply) => isLiving(reply) && reply.sender !== client.user), upTo: entries.at(-1)?.seq ?? latest, more: !!more };
}
