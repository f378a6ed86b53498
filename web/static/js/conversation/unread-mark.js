// Remembers which message the user has marked as unread. The server has only a flag for the whole conversation, and a read position
// never moves back, so the message is stored in the setting "unread", which the user's devices share.

/** @import { Model } from "../state/model.js" */
/** @import { Room } from "../state/room.js" */
/** @typedef {[conv: string, seq: number, inThread?: boolean]} Mark */

const marksMax = 50; // the oldest give way; their conversations stay marked

/** Any program of the user's may have written the setting. @param {Model} model @returns {Promise<Mark[]>} */
async function load({ session }) {
  const { unread } = (await session.http("GET", "/v1/settings")).settings;
  return Array.isArray(unread) ? unread.filter((mark) => Array.isArray(mark) && Number.isSafeInteger(mark[1])) : [];
}

/** Returns the message from which the user has marked a conversation as unread, if any. @param {Model} model @param {string} conv */
export const markedMessage = async (model, conv) => (await load(model)).find(([id]) => id === conv)?.[1];

/** Replaces or removes the mark of a conversation. @param {Model} model @param {Mark[]} marks @param {string} conv @param {Mark} [mark] */
async function store({ session }, marks, conv, mark) {
  const others = marks.filter(([id]) => id !== conv);
  if (mark || others.length < marks.length) await session.http("PUT", "/v1/settings/unread", mark ? [...others, mark].slice(-marksMax) : others);
}

/**
 * Marks a conversation as unread, from a message on if there is one.
 * @param {Model} model @param {Room} room @param {{seq?: number, only?: string}} [message]
 */
export async function markUnread(model, room, message) {
  const remember = async () => store(model, await load(model), room.id, message?.seq ? [room.id, message.seq, !!message.only] : undefined);
  await remember().catch(() => {}); // the flag alone still reminds the user
  await room.set({ marked_unread: true });
}

/**
 * Puts the line of new messages above the marked message of a conversation that has just been opened, and forgets the mark.
 * @param {Model} model @param {Room} room
 * @param {Record<"message" | "thread", (seq: number) => void>} show scrolls to the message, or opens a reply that is only in its thread
 */
export async function showUnreadMark(model, room, show) {
  const marks = await load(model);
  const [, seq, inThread] = marks.find(([id]) => id === room.id) ?? [];
  if (!seq || !room.reads.wasFlagged) return; // it may have been closed meanwhile
  store(model, marks, room.id).catch(() => {}); // the next mark replaces it
  if (inThread) return show.thread(seq);
  if (room.reads.from && room.reads.from.seq <= seq) return;
  await room.log.show(seq);
  const message = room.log.find(seq);
  if (!message || !room.reads.wasFlagged) return;
  room.reads.from = { seq, count: 1 + room.log.countAfter(message) };
  room.changed();
  show.message(seq);
}
