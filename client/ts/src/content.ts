// The current state of a message. chat/note.go and chat/content.go have the same rules for Go.
import { structureOf } from "./message.js";
import type { Data, Entry, LinkPreview, Note } from "./protocol.js";
import { applyReaction } from "./reactions.js";

/** The current content of a message, after its latest edit. */
export interface Content {
  /** The latest text. It is empty if the message was deleted. */
  text: string;
  /** The media type of `text`. The default is text/plain. */
  content_type?: string;
  /** The application's custom data. */
  data?: Data;
  /** The link preview. */
  preview?: LinkPreview;
  /** The time of the message or of its latest edit, in Unix milliseconds. */
  updated: number;
  /** The author changed the message after finishing it. The updates of a streamed message do not count. */
  edited: boolean;
  /** The message is being streamed, and its author has not finished it. */
  more: boolean;
  /** The message was deleted. */
  deleted: boolean;
}

/** Returns the current content of a message. `note` is the message's note from a page of history, if it has one. */
export function contentOf(message: Entry, note?: Note): Content {
  if (message.type === "erased" || note?.erased) return { text: "", updated: message.time, edited: false, more: false, deleted: true };
  const sent = structureOf(message);
  const preview = note?.preview ?? sent.preview;
  return {
    text: note?.text ?? message.text ?? "",
    content_type: note?.content_type ?? message.content_type,
    data: note?.data_json ? (JSON.parse(note.data_json) as Data) : sent.data,
    preview: preview?.url ? preview : undefined,
    updated: note?.edited ?? message.time,
    edited: !!note?.edit && !note.streamed,
    more: !!(note?.edit ? note.more : sent.more),
    deleted: false,
  };
}

/** Returns the last three different users among the senders of a thread's replies. */
export const latestRepliers = (senders: string[]): string[] => senders.filter((user, i) => !senders.includes(user, i + 1)).slice(-3);

/** Returns a message's note after a later entry: an edit of the message, its deletion, a reaction to it, or a reply in its thread. */
export function applyToNote(note: Note, entry: Entry, self: string): Note {
  switch (entry.type) {
    case "message":
      return { ...note, replies: (note.replies ?? 0) + 1, replied: entry.time, repliers: latestRepliers([...(note.repliers ?? []), entry.sender]) };
    case "edit": {
      const { preview = note.preview, as_sent, data, more, streamed, buttons, poll_closed, call } = structureOf(entry);
      if (as_sent) return { ...note, preview, ...(poll_closed && { poll_closed }) };
      const { seq: edit, time: edited, text, content_type } = entry;
      const data_json = data && JSON.stringify(data);
      return { ...note, preview, edit, edited, text, content_type, data_json, more, streamed, ...(buttons && { buttons }), ...(call && { call }) };
    }
    case "redact":
      return { seq: note.seq, erased: true, replies: note.replies, replied: note.replied, repliers: note.repliers };
    case "react":
      return applyReaction(note, entry, self);
    default:
      return note;
  }
}
