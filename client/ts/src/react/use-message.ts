"use client";
import { useEffect, useRef, useState, useSyncExternalStore } from "react";
import { draftOf } from "../compose/drafts.js";
import { favoritesOf } from "../emoji/favorites.js";
import type { Outgoing } from "../message.js";
import { deleteMessage, foldReactions, hasReaction, offeredActions, toggleReaction, type MessageAction } from "../messages/actions.js";
import { plainLine } from "../messages/blocks.js";
import { reportMessage } from "../moderate.js";
import { countReaction, sameReaction } from "../reactions.js";
import { dropPreview } from "../sharing.js";
import type { Noted } from "../state/entries.js";
import type { TimelineMessage } from "../state/snapshot.js";
import { repliesOf } from "../timeline.js";
import { useChat } from "./provider.js";
import { useFeature, useFormat } from "./settings.js";
import { usePermissions } from "./use-permissions.js";

/** The key of each action's label in `defaultTexts`. */
export const actionTexts = {
  react: "react", quote: "quoteMessage", thread: "replyInThread", edit: "editAction", copy: "copyText", report: "reportMessage", delete: "deleteMessage",
} as const;

/** One emoji below a message. */
export interface Reaction {
  text: string;
  count: number;
  /** Whether the user is among those who reacted. */
  own: boolean;
  /** Whether the user may toggle it. */
  enabled: boolean;
}

/** What the user can do with a message. The promises reject with a `ChatError`. */
export interface MessageActions {
  /** The actions that the user's permissions and the application's features allow. The view implements `copy` and `thread`. */
  offered: MessageAction[];
  /** The reactions, including the user's changes that the server has not confirmed yet. */
  reactions: Reaction[];
  toggleReaction(this: void, emoji: string): Promise<void>;
  /** Quotes the message in the composer. */
  quote(this: void): void;
  /** Puts the message into the composer for editing. */
  edit(this: void): void;
  /** Deletes the message for everyone. */
  remove(this: void): Promise<void>;
  report(this: void, reason: string): Promise<void>;
  /** Set if the user may remove the message's link preview. */
  removePreview?(this: void): Promise<unknown>;
}

/** Returns the actions of a message. In a thread, `root` is its first message. An unsent message has none. */
export function useMessageActions(conv: string, message: TimelineMessage | Outgoing, root = 0): MessageActions {
  const client = useChat();
  const may = usePermissions(conv);
  const stored = "seq" in message ? message : undefined;
  const seq = stored?.seq ?? 0;
  const wanted: Record<MessageAction, boolean> = {
    react: useFeature("reactions"),
    quote: useFeature("quotes"),
    thread: useFeature("threads") && !root,
    edit: useFeature("edit"),
    copy: useFeature("copy"),
    report: useFeature("report"),
    delete: useFeature("delete"),
  };
  const { counts, mine, toggle } = useReactions(conv, stored);
  const isVote = (emoji: string) => stored?.poll?.options.some(({ reaction }) => sameReaction(reaction, emoji));
  const reacts = wanted.react && may.react;
  useEffect(() => (reacts ? favoritesOf(client).sync() : undefined), [client, reacts]);
  return {
    offered: stored ? offeredActions(stored, may, client.user).filter((action) => wanted[action]) : [],
    reactions: (wanted.react && !stored?.deleted ? counts : []).filter(({ text }) => !isVote(text)).map((reaction) => {
      const own = hasReaction(mine, reaction.text);
      return { ...reaction, own, enabled: own ? may.unreact : may.react };
    }),
    toggleReaction: toggle,
    quote: () => stored && draftOf(client, conv, root).quote(stored),
    edit: () => stored && draftOf(client, conv, root).startEdit(stored),
    remove: () => deleteMessage(client, { conv, seq }),
    report: (reason) => reportMessage(client, conv, seq, reason.trim()),
    removePreview: may.removePreview && stored?.sender === client.user ? () => dropPreview(client, conv, seq) : undefined,
  };
}

interface Toggle {
  emoji: string;
  on: boolean;
  /** The message when the server acknowledged the change. Its next version replaces the prediction. */
  confirmedAt?: TimelineMessage;
}

/** Shows the user's reactions immediately, and sends them one after another so that a double click undoes itself. */
function useReactions(conv: string, message: TimelineMessage | undefined) {
  const client = useChat();
  const [toggles, setToggles] = useState<Toggle[]>([]);
  const latest = useRef(message);
  const queue = useRef<Promise<unknown>>(undefined);
  useEffect(() => void (latest.current = message));
  let counts = foldReactions(message?.reactions ?? []);
  let mine = message?.ownReactions ?? [];
  for (const { emoji, on, confirmedAt = message } of toggles) {
    if (confirmedAt !== message || hasReaction(mine, emoji) === on) continue;
    counts = countReaction(counts, emoji, on ? 1 : -1);
    mine = on ? [...mine, emoji] : mine.filter((one) => !sameReaction(one, emoji));
  }
  const toggle = async (emoji: string) => {
    if (!message) return;
    const next: Toggle = { emoji, on: !hasReaction(mine, emoji) };
    if (next.on) favoritesOf(client).count(emoji, conv);
    setToggles((all) => [...all.filter((one) => !sameReaction(one.emoji, emoji)), next]);
    const sent = Promise.resolve(queue.current).then(() => toggleReaction(client, { conv, seq: message.seq }, mine, emoji));
    queue.current = sent.then(() => (next.confirmedAt = latest.current), () => setToggles((all) => all.filter((one) => one !== next)));
    await sent;
  };
  return { counts, mine, toggle };
}

/** The message that a reply quotes. */
export interface QuoteView {
  /** It is undefined while it loads, and null if it has expired or is hidden from the user. */
  message: TimelineMessage | null | undefined;
  /** A summary in one line. */
  line: string;
  /** Scrolls the timeline to the message. */
  jump(this: void): Promise<void>;
}

/** Returns the quoted message `seq`, and follows its edits and its deletion. In a thread, `root` is its first message. */
export function useQuote(conv: string, seq: number, root = 0): QuoteView {
  const format = useFormat();
  const timeline = repliesOf(useChat(), conv, root);
  const message = useSyncExternalStore(timeline.subscribe, () => timeline.getSnapshot().quotes?.get(seq), () => undefined);
  useEffect(() => timeline.quote(seq), [timeline, seq]);
  const summary = ({ deleted, entry, text, content_type, attachments }: TimelineMessage) => {
    if (deleted || (entry as Noted).unreadable) return format.text(deleted ? "deleted" : "encrypted");
    return plainLine(text, content_type) || format.text("attachments", { count: attachments.length });
  };
  return { message, line: message ? summary(message) : format.text("earlierMessage"), jump: () => timeline.jumpTo(seq) };
}
