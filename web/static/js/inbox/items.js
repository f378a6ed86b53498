// Reads the unread mentions and replies of one conversation, and marks them as read.
import { isImported, threadOf } from "../../sdk/index.js";
import { isUnseen } from "../../sdk/notify.js";
import { isLiving } from "../../sdk/state/entries.js";
import { pageEntries, readPage } from "../../sdk/state/history.js";
import { markConversationsRead } from "../../sdk/state/mark-read.js";
import { markThread } from "../../sdk/threads.js";
import { latestReplies, mentionsIn } from "../notifications/news.js";
import { readUnreadReplies } from "../pages/unread-replies.js";

/** @import { Client, FeedRow } from "../../sdk/index.js" */
/** @import { Noted } from "../../sdk/state/entries.js" */
/**
 * A mention in the main timeline, or a followed thread with unread replies.
 * @typedef {object} Item
 * @property {string} key
 * @property {string} conv
 * @property {number} seq the read position that covers it, in its thread if it has `replies`
 * @property {Noted[]} messages what it shows: the mention, or a thread's mentions and its last reply
 * @property {number} [replies] how many unread replies it covers
 */
/** @typedef {{entries: Noted[], upTo: number}} Replies */

const hitsPerPage = 100;
const mentionsMax = 1000; // as many as the server counts
const repliesPerPage = 200;
const repliesMax = 1000; // of one thread; the rest follows once these are read

/** @param {Item} item */
export const lastOf = ({ messages }) => messages[messages.length - 1];

/** @param {Item} a @param {Item} b */
export const inOrder = (a, b) => lastOf(a).seq - lastOf(b).seq;

/** Returns the positions of the mentions after `floor`, in ascending order. @param {Client} client @param {FeedRow} row @param {number} floor */
async function mentionsAfter(client, { conv, head }, floor) {
  const all = [];
  for (let before; all.length < mentionsMax; ) {
    const page = await mentionsIn(client, conv, { limit: hitsPerPage, before });
    all.push(...page.seqs);
    before = page.before;
    if (!before || page.seqs.some((seq) => seq <= floor)) break;
  }
  return all.filter((seq) => seq > floor && seq <= head).sort((a, b) => a - b);
}

/**
 * Reads the first `limit` of the given messages that appear in the main timeline. Those that are close together share a request.
 * @param {Client} client @param {string} conv @param {number[]} seqs in ascending order @param {number} limit
 */
async function readInTimeline(client, conv, seqs, limit) {
  const found = [];
  for (let left = seqs; left.length && found.length < limit; ) {
    const [first] = left;
    const span = Math.max(...left.filter((seq) => seq < first + pageEntries)) - first + 1;
    const { entries } = await readPage(client, conv, { after: first - 1, limit: span });
    found.push(...entries.filter((entry) => left.includes(entry.seq) && isLiving(entry) && !isImported(entry)));
    const reached = entries.at(-1)?.seq ?? Infinity;
    left = left.filter((seq) => seq > reached);
  }
  return found;
}

/** Reads what others have replied in a thread since the user's position. @param {Client} client @param {FeedRow} row @param {number} latest */
async function readReplies(client, row, latest) {
  const { conv } = row;
  let { entries, upTo, more } = await readUnreadReplies(client, conv, latest, repliesPerPage);
  for (let pages = 1; more && pages < repliesMax / repliesPerPage; pages++) {
    const page = await readPage(client, conv, { view: "thread", target: latest, after: upTo, limit: repliesPerPage });
    [entries, upTo, more] = [[...entries, ...page.entries], page.entries.at(-1)?.seq ?? upTo, !!page.more];
  }
  const fromOthers = entries.filter((reply) => isLiving(reply) && !isImported(reply) && reply.sender !== client.user);
  return { entries: fromOthers.filter(({ only, seq }) => only || isUnseen(row, seq)), upTo };
}

/**
 * A mention that also appears in the main timeline is an item of its own.
 * @param {string} conv @param {Replies} thread @param {number[]} mentions @returns {Item[]}
 */
function itemOfThread(conv, { entries, upTo }, mentions) {
  const replies = entries.filter(({ seq, only }) => only || !mentions.includes(seq));
  const messages = replies.filter(({ seq }, i) => mentions.includes(seq) || i === replies.length - 1);
  return messages.length ? [{ key: `${conv} thread ${threadOf(messages[0])}`, conv, seq: upTo, messages, replies: replies.length }] : [];
}

/**
 * Returns the oldest unread items of a conversation, in ascending order, and whether there are more.
 * @param {Client} client @param {FeedRow} row @param {number} limit @returns {Promise<{items: Item[], more: boolean}>}
 */
export async function readItems(client, row, limit) {
  const { conv, read } = row;
  const latest = row.answer ? (await latestReplies(client, conv)).reverse() : [];
  const threads = await Promise.all(latest.slice(0, limit).map(({ seq }) => readReplies(client, row, seq)));
  const floor = Math.min(read, ...threads.map(({ entries }) => (entries[0]?.seq ?? Infinity) - 1));
  const mentions = await mentionsAfter(client, row, floor);
  const inTimeline = row.mentions ? await readInTimeline(client, conv, mentions.filter((seq) => isUnseen(row, seq)), limit + 1) : [];
  const items = [
    ...inTimeline.map((message) => ({ key: `${conv} ${message.seq}`, conv, seq: message.seq, messages: [message] })),
    ...threads.flatMap((thread) => itemOfThread(conv, thread, mentions)),
  ].sort(inOrder);
  return { items: items.slice(0, limit), more: items.length > limit || latest.length > limit };
}

/**
 * Returns whether an item can be marked as read without any other. A thread has a read position of its own, but that of the conversation
 * covers everything before it in the main timeline.
 * @param {Item} item @param {Item[]} unread the items of its conversation
 */
export const isSeparable = (item, unread) =>
  !!item.replies || !unread.some((other) => inOrder(other, item) < 0 && !lastOf(other).only);

/** Moves only the position in the main timeline. @param {Client} client @param {FeedRow} row @param {number} seq */
async function markTimeline(client, row, seq) {
  const { error } = await markConversationsRead(client, [{ ...row, head: seq, threads: 0 }]);
  if (error) throw error;
}

/** Marks items of one conversation as read. @param {Client} client @param {FeedRow} row @param {Item[]} items in ascending order */
export async function markItems(client, row, items) {
  const mention = items.findLast(({ replies }) => !replies);
  const threads = items.filter(({ replies }) => replies).map(({ seq, messages }) => markThread(client, row.conv, seq, messages[0].seq));
  await Promise.all([mention && markTimeline(client, row, mention.seq), ...threads]);
}

/**
 * Marks the reactions to one of the user's messages as read, or to all without `target`.
 * @param {Client} client @param {FeedRow} row @param {number} [target]
 */
export const markReactions = (client, { conv, reacted }, target) => client.request({ type: "mark_reactions", conv, read: reacted, target });

/** Marks a row's mentions, replies and reactions as read. The messages after the last mention stay unread. @param {Client} client @param {FeedRow} row */
export async function markAllItems(client, row) {
  if (row.mentions) {
    const { seqs } = await mentionsIn(client, row.conv, { limit: hitsPerPage });
    await markTimeline(client, row, seqs.find((seq) => seq <= row.head && isUnseen(row, seq)) ?? row.head);
  }
  if (row.answer) await markThread(client, row.conv, row.head);
  if (row.reacted) await markReactions(client, row);
}
