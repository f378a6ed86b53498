// What people have done to a message since it was written: edits, reactions, answers, its deletion.
// The service gives it as notes of a page; entries that come live are added to them here.

import { structureOf, threadOf } from "../../sdk/index.js";
import { applyReaction, countReaction } from "../../sdk/reactions.js";

const repliersMax = 3;

export const isMessage = ({ type, was }) => type === "message" || (type === "erased" && was === "message");
export const isErased = ({ type, note }) => type === "erased" || !!note?.erased;
export const isLiving = (entry) => isMessage(entry) && !isErased(entry);
/** Whether an unsent message shows outside its thread. One that has failed does, since nobody may open the thread again. */
export const showsOutside = ({ only, state }) => !only || state === "failed";
export const textOf = ({ text = "", note }) => note?.text ?? text;
export const typeOf = ({ content_type, note }) => note?.content_type ?? content_type;
/** Whether a message is being streamed, or was interrupted before its end. */
export const isUnfinished = (message) => (message.note?.edited ? message.note : structureOf(message)).more;
/** The preview of a link that a message has now. It has no url once it was taken away. */
export const previewOf = (message) => message.note?.preview ?? structureOf(message).preview;

// The message that an entry changes: an answer is counted by the one that began its thread.
export const subjectOf = (entry) => threadOf(entry) || entry.target;

export const withNotes = ({ entries, notes = [] }) => {
  const of = new Map(notes.map((note) => [note.seq, note]));
  return entries.map((entry) => (of.has(entry.seq) ? { ...entry, note: of.get(entry.seq) } : entry));
};

export const changesMessage = ({ type, target }) =>
  target > 0 && (type === "react" || type === "redact" || type === "message" || (type === "edit" && target > 1));

/** The message that began a thread, after one answer was deleted. @param {{sender: string}[]} answers those that are left and loaded */
export function withoutAnswer(root, answers) {
  const replies = Math.max(0, (root.note?.replies ?? 0) - 1);
  const repliers = [...new Set(answers.map(({ sender }) => sender).reverse())].slice(0, repliersMax).reverse();
  return { ...root, note: { ...root.note, replies, ...(answers.length >= replies && { repliers }) } };
}

// The message with what a later entry says of it.
export function noted(message, by, me) {
  const { note = {} } = message;
  const next = {
    edit() {
      const { preview = note.preview, as_sent, more, streamed } = structureOf(by);
      return { ...note, preview, ...(!as_sent && { text: by.text, edited: by.time, content_type: by.content_type, more, streamed }) };
    },
    redact: () => ({ erased: true, replies: note.replies, repliers: note.repliers }),
    message: () => ({
      ...note,
      replies: (note.replies ?? 0) + 1,
      repliers: [...(note.repliers ?? []).filter((user) => user !== by.sender), by.sender].slice(-repliersMax),
    }),
    react: () => applyReaction(note, by, me),
  }[by.type];
  const erased = by.type === "redact" && { text: "", title: JSON.stringify({ ...structureOf(message), preview: null }) };
  return { ...message, ...erased, note: next() };
}

/** Adds up equal reactions, which older messages may have in two spellings. */
export const foldReactions = (reactions) => reactions.reduce((all, { text, count }) => countReaction(all, text, count), []);
