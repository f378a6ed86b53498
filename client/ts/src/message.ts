import { ChatError } from "./errors.js";
import type { Ack, Attachment, Entry, LinkPreview, Source } from "./protocol.js";
import { bytesOf, frameBytes } from "./socket.js";

/** A text for a conversation, or for a user: then the first one makes the direct conversation. */
export interface Message {
  conv?: string;
  to?: string;
  text: string;
  content_type?: string;
  /** The seq of the message that this one answers. */
  target?: number;
  /** Users who are told of it. */
  mentions?: string[];
  /** Mentions all members, or those who are connected. This and `only` need the feature `notify`. */
  everyone?: "all" | "here";
  /** With `target`: the answer shows in its thread only. */
  only?: "thread";
  /** Files that belong to it, at most 10. With one the text may be empty. */
  attachments?: Attachment[];
  /** A message that the node copies, with its author; the text is then empty. Needs the feature `forward`. To the user's own id it is saved. */
  forward?: Source;
  /** A link in the text that gets a preview, such as `firstLink` finds. Needs the feature `previews`. */
  preview?: string;
  /** Makes repeated calls append once, also from another program. Drawn when absent. */
  id?: string;
  /** The id of an own message that has to be in the log before this one. */
  after?: string;
  /** Whose numbers `target` and `forward` are; by default the client's `cluster`. When another one answers, such a message fails with `conflict`. */
  cluster?: string;
}

/** A message on its way, as a page shows it. */
export interface Outgoing extends Message {
  id: string;
  /** When it was written, by the service's clock. */
  time: number;
  /** `waiting` until the service has it. A `failed` one stays until `retry` or `discard`. */
  state: "waiting" | "sent" | "failed";
  /** Why it failed, or why it still waits. */
  error?: ChatError;
  ack?: Ack;
}

const textBytes = 400 * 1024;
const textRunes = 99_999;
const frameSlack = 1024; // what a frame has besides the text

/** Refuses what no node would take, before it gets a place in the outbox. */
export function checkMessage({ conv, to, text, attachments, forward }: Message): void {
  const refuse = (code: string, why: string): never => {
    throw new ChatError(code, why);
  };
  if (!conv === !to) refuse("invalid", "set exactly one of conv (a conversation ID) and to (a user ID)");
  if (typeof text !== "string" || (text === "" && !attachments?.length && !forward)) refuse("invalid", "the message text is empty");
  if (/\p{Surrogate}/u.test(text)) refuse("invalid_utf8", "the message text is not valid Unicode: it contains an unpaired surrogate");
  const runes = text.length <= textRunes ? 0 : [...text].length;
  if (runes > textRunes || bytesOf(text, textBytes) > textBytes) {
    refuse("too_large", `the message is too long (limit: ${textRunes} characters or ${textBytes} bytes)`);
  }
  if (bytesOf(JSON.stringify(text), frameBytes) + frameSlack > frameBytes) {
    refuse("too_large", "the message is too long: as JSON it exceeds the size limit of 512 KiB");
  }
}

/** What a message has besides its text. */
export interface Structure {
  mentions?: string[];
  attachments?: Attachment[];
  /** The message that began the thread, where the target only continues it. */
  thread?: number;
  everyone?: "all" | "here";
  /** Who wrote the text of a forward, and when. Where, only if the readers can read it there. */
  forward?: { sender: string; time: number; conv?: string; seq?: number; title?: string };
  /** The `preview` of a note, or of a later edit, replaces it. */
  preview?: LinkPreview;
  /** Of an edit that changes only the preview of a message which was never edited. */
  as_sent?: boolean;
}

export function structureOf({ type, title }: Entry): Structure {
  if ((type !== "message" && type !== "edit") || !title) return {};
  try {
    return (JSON.parse(title) as Structure | null) ?? {};
  } catch {
    return {}; // a later version writes something else there
  }
}

/** The message that began the thread which an entry answers in; 0 when it answers nothing. */
export function threadOf(entry: Entry): number {
  if (entry.type !== "message" || !entry.target) return 0;
  return structureOf(entry).thread || entry.target;
}

/** The id of the conversation that user's message goes to. */
export function conversationOf({ conv, to }: Message, user: string): string {
  return conv ?? directID(user, to ?? "");
}

/** Whether an id is that of a private conversation, which only its members can read. */
export const isPrivate = (conv: unknown): boolean => String(conv).startsWith("d~~");

/** The id of the private conversation of two users. */
export const privateID = (a: string, b: string): string => `d~${directID(a, b).slice(1)}`;

/** The id of the direct conversation of two users. */
export function directID(a: string, b: string): string {
  return a < b ? `d~${a}~${b}` : `d~${b}~${a}`;
}
