// Finds the messages behind a change of a conversation's row, and chooses among them as the server does for a push notification.
import { ChatError, isImported, notifyOf, threadOf } from "../../sdk/index.js";
import { isUnseen } from "../../sdk/notify.js";
import { entryOf, isLiving } from "../../sdk/state/entries.js";
import { pageEntries, readPage } from "../../sdk/state/history.js";

/** @import { Client, FeedRow, Found } from "../../sdk/index.js" */
/** @import { Noted } from "../../sdk/state/entries.js" */
/** @import { Model } from "../state/model.js" */

const mentionsMax = 10; // among which one to show is looked for
const hereFor = 300_000; // ms; an older @here was for those who were there then

/**
 * Whether a new entry has added an unread mention. If that entry is an edit, the mention is in an older message.
 * @param {FeedRow} row @param {FeedRow} [old]
 */
const gainedMention = (row, old) => !!old && row.head > old.head && (row.mentions ?? 0) > (old.mentions ?? 0) && row.read >= old.read;

/** Whether a row has a message or a mention that the `old` one lacks. @param {FeedRow} row @param {FeedRow} [old] */
export const hasGrown = (row, old) => row.msg_no > (old?.msg_no ?? 0) || gainedMention(row, old);

/** @param {Model} model @param {string} user */
export const isBlocked = (model, user) => !!model.rooms.get(model.directID(user))?.row.blocked;

/**
 * Reads a page of the positions of the user's mentions in a conversation, the latest first. Unlike `Client.mentions`, it asks the server
 * even about an encrypted conversation, so that the result agrees with the row although this device may lack the keys.
 * @param {Client} client @param {string} conv @param {{limit: number, before?: string}} page
 * @returns {Promise<{seqs: number[], before?: string}>}
 */
export async function mentionsIn(client, conv, page) {
  const { hits, before, partial } = /** @type {Found} */ (await client.ask({ type: "search", mentions: true, conv, ...page }));
  if (partial) throw new ChatError("unavailable", "cannot read the mentions of the conversation");
  return { seqs: hits.map(({ seq }) => seq), before };
}

/** Reads the latest unread reply of each thread that the user follows, the latest first. @param {Client} client @param {string} conv */
export const latestReplies = async (client, conv) => (await readPage(client, conv, { view: "answers", limit: undefined })).entries.reverse();

/**
 * Returns the unread messages that are meant for the user and have arrived since the `old` row, the most important first: mentions, replies
 * in followed threads, @here, and the latest message if the user wants them all. The user's own messages may be anywhere among them.
 * @param {Model} model @param {FeedRow} row @param {FeedRow} [old] @returns {Promise<Noted[]>}
 */
export async function findNews(model, row, old) {
  const { client, me } = model;
  const { conv, answer = 0, here = 0 } = row;
  const after = old?.head ?? 0;
  const unreadAfter = Math.max(after, row.read);
  const notesToSelf = conv === model.directID(me); // only scheduled messages are unread there
  const isFromOthers = (/** @type {Noted} */ entry) =>
    isLiving(entry) && !isImported(entry) && (entry.sender !== me || notesToSelf) && !isBlocked(model, entry.sender);
  /** Reads up to `limit` entries that end at `seq`. @param {number} seq @param {number} limit @param {"messages"} [view] */
  const read = async (seq, limit, view) => {
    const known = entryOf(row);
    if (known?.seq === seq && isFromOthers(known)) return [known];
    return (await readPage(client, conv, { view, before: seq + 1, limit })).entries.filter(isFromOthers);
  };
  const messageAt = async (/** @type {number} */ seq) => (await read(seq, 1, "messages")).filter((entry) => entry.seq === seq);

  const replies = answer > after ? (await latestReplies(client, conv)).filter(({ seq }) => seq > after) : [];
  const isUnread = (/** @type {Noted} */ message) =>
    message.only ? replies.some((reply) => threadOf(reply) === threadOf(message)) : isUnseen(row, message.seq);
  const mentionsAfter = gainedMention(row, old) ? Math.min(after, row.read) : after;
  const mayMention = row.mentions || replies.length;
  const mentions = [];
  for (const seq of mayMention ? (await mentionsIn(client, conv, { limit: mentionsMax })).seqs : []) {
    // Thread-only mentions must not displace one in the main timeline, because the user may be looking at their thread.
    if (seq <= mentionsAfter || mentions.some(({ only }) => !only)) break;
    if (seq <= row.head) mentions.push(...(await messageAt(seq)).filter(isUnread));
  }

  const wantsAll = notifyOf(row, model.groups) === "all";
  const calls = here > unreadAfter ? (await messageAt(here)).filter(({ time }) => client.now() - time < hereFor) : [];
  const latest = wantsAll && row.unread > 0 && row.head > unreadAfter ? await read(row.head, Math.min(row.head - unreadAfter, pageEntries)) : [];
  return [...mentions, ...replies.filter(isFromOthers), ...calls, ...latest.filter(({ seq }) => seq > unreadAfter).slice(-1)];
}
