// The texts of the components, and their formatting with Intl.

/** A text with one form for each plural category of the language. `Intl.PluralRules` selects the form for `{count}`. */
export type Plural = Partial<Record<Intl.LDMLPluralRule, string>> & { other: string };

/** The English texts of the components. Names in braces are placeholders. */
export const defaultTexts = {
  conversations: "Conversations",
  noConversations: "No conversations yet",
  moreConversations: "Show more",
  chooseConversation: "Select a conversation",
  unread: { one: "{count} unread message", other: "{count} unread messages" } as Plural,
  author: "{name}:",
  attachments: { one: "Attachment", other: "{count} attachments" } as Plural,
  encrypted: "Encrypted message",
  you: "You",
  back: "Back",
  loading: "Loading…",
  connecting: "Connecting…",
  disconnected: "Disconnected",
  messages: "Messages",
  noMessages: "No messages yet",
  older: "Show older messages",
  latest: "Jump to latest",
  deleted: "This message was deleted",
  edited: "Edited",
  forwarded: "Forwarded",
  sending: "Sending…",
  uploading: "Uploading",
  sent: "Sent",
  read: "Read",
  readBy: { other: "Read by {count}" } as Plural,
  notSent: "Not sent. {reason}",
  retry: "Retry",
  discard: "Discard",
  typingOne: "{name} is typing…",
  typingTwo: "{name} and {other} are typing…",
  typingMany: "Several people are typing…",
  thread: "Thread",
  closeThread: "Close thread",
  reply: "Reply",
  replies: { one: "{count} reply", other: "{count} replies" } as Plural,
  write: "Write a message",
  writeReply: "Write a reply",
  send: "Send",
  attach: "Attach files",
  removeFile: "Remove {name}",
  download: "Download {name}",
  downloadFailed: "The download failed.",
  readOnly: "You cannot post in this conversation.",
  /** By the error's reason, or otherwise by its code; see docs/reference/errors.md. `other` covers the rest. */
  errors: {
    other: "Something went wrong.",
    not_found: "This conversation is not available.",
    forbidden: "You do not have permission to do this.",
    unauthenticated: "Sign in again.",
    timeout: "The server did not respond.",
    too_large: "The message is too long.",
    file_too_large: "The file is too large.",
    too_many_attachments: "The message has too many files.",
    rejected_by_app: "{text}",
  } as Record<string, string>,
};

/** All texts of the components. */
export type Texts = typeof defaultTexts;

/** Formats texts and times for one locale. */
export interface Format {
  /** Returns a text with its placeholders replaced. */
  text(key: Exclude<keyof Texts, "errors">, values?: Record<string, string | number>): string;
  /** Returns the explanation of an error. */
  error(error: { code?: string; reason?: string; args?: object } | undefined): string;
  number(value: number): string;
  time(ms: number): string;
  date(ms: number): string;
  /** Returns the time for today, and the date for any other day. */
  recent(ms: number): string;
}

/** Returns whether two times are on the same day in the device's time zone. */
export const sameDay = (a: number, b: number): boolean => new Date(a).toDateString() === new Date(b).toDateString();

/** Returns the formats of a locale. Without one, dates follow the browser's language, and plural forms follow English. */
export function formatOf(locale: string | undefined, texts: Partial<Texts> = {}): Format {
  const plurals = new Intl.PluralRules(locale ?? "en");
  const number = new Intl.NumberFormat(locale).format;
  const time = new Intl.DateTimeFormat(locale, { timeStyle: "short" }).format;
  const shortDate = new Intl.DateTimeFormat(locale, { dateStyle: "short" }).format;
  // The isolates keep a right-to-left name from reordering the sentence around it.
  const shown = (value: unknown) => (typeof value === "number" ? number(value) : value ? `\u2068${value as string}\u2069` : "");
  const fill = (text: string, values: object = {}) => text.replace(/\{(\w+)\}/g, (_, name) => shown((values as Record<string, unknown>)[name]));
  return {
    text(key, values) {
      const text = texts[key] ?? defaultTexts[key];
      return fill(typeof text === "string" ? text : (text[plurals.select(Number(values?.["count"]))] ?? text.other), values);
    },
    error({ reason = "", code = "", args } = {}) {
      const errors = { ...defaultTexts.errors, ...texts.errors };
      return fill(errors[reason] ?? errors[code] ?? errors["other"]!, args);
    },
    number,
    time,
    date: new Intl.DateTimeFormat(locale, { dateStyle: "long" }).format,
    recent: (ms) => (sameDay(ms, Date.now()) ? time(ms) : shortDate(ms)),
  };
}
