// A restored service gives the numbers of lost messages again. A draft that names one would answer or change another message.
import { commonSeq } from "../../sdk/rewind.js";

const joined = (...texts) => texts.filter(Boolean).join("\n");

/** Where the conversation may not be read, nothing is sure. @param {{seq: number, time: number}} message */
async function isLost(client, conv, message, exact = true) {
  const common = await commonSeq(client, conv, message, exact).catch((error) => (error.retry ? Promise.reject(error) : 0));
  return common < message.seq;
}

// Of a thread the device may have only the number. Its first message was there by the newest time that the device knows.
function isThreadLost(client, { id, row, log }, root) {
  return isLost(client, id, { seq: root, time: Math.max(row.time, log.newest?.entries.at(-1)?.time ?? 0) }, false);
}

/** @param {import("./draft.js").Draft} draft */
async function detach(client, conv, draft) {
  await draft.restore();
  const { reply, edit } = draft;
  const [replyLost, editLost] = await Promise.all([reply, edit?.message].map((message) => message && isLost(client, conv, message)));
  if (replyLost) draft.reply = null;
  if (editLost) Object.assign(draft, { text: joined(draft.text, edit?.text), edit: null });
  await draft.save();
}

/** @param {import("./draft.js").Draft} from @param {import("./draft.js").Draft} to */
async function move(from, to) {
  await to.restore();
  Object.assign(to, { text: joined(to.text, from.text, from.edit?.text), files: [...to.files, ...from.files] });
  await to.save(); // first, so that a reload in between loses nothing
  Object.assign(from, { text: "", files: [], reply: null, edit: null });
  await from.save();
}

/**
 * Makes drafts that name a lost message those of a new one, and moves what was written in a lost thread to its conversation.
 * model is closed and knows the old cluster; client is connected to the new one. Throws when that does not answer.
 */
export async function detachDrafts(model, client) {
  const { storage } = model;
  const { cluster } = await client.ready();
  const feed = await storage.get("feed").catch(() => null);
  if (feed?.cluster === cluster) return; // another tab has gone on, and its drafts name the new numbers
  const list = (prefix) => storage.list(prefix).catch(() => []);
  const [drafts, threads, batches] = await Promise.all(["draft/", "thread/", "batch/"].map(list));
  const keys = [...drafts, ...threads].map(([key]) => key);
  for (const key of new Set([...keys, ...batches.map(([, batch]) => batch.draft)])) {
    const [, conv, root] = key.split("/"); // draft/CONV or thread/CONV/SEQ
    const room = model.room(conv);
    const draft = root ? room.threadDraft(Number(root)) : room.draft;
    await detach(client, conv, draft);
    if (!root || !(await isThreadLost(client, room, Number(root)))) continue;
    await move(draft, room.draft);
    for (const [at, batch] of batches) if (batch.draft === key) await storage.set(at, { ...batch, draft: room.draft.key });
  }
}
