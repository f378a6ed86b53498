"use client";
import { useCallback, useEffect, useMemo, useState } from "react";
import type { Outgoing } from "../message.js";
import { continues } from "../messages/grouping.js";
import { gather, isSystemMessage } from "../messages/system.js";
import type { Entry } from "../protocol.js";
import { deliveryOf, type Delivery } from "../state/delivery.js";
import { peopleOf } from "../state/people.js";
import { followAuthors } from "../state/profile-refresh.js";
import type { TimelineMessage, TimelineState } from "../state/snapshot.js";
import { repliesOf } from "../timeline.js";
import { useChat } from "./provider.js";
import { useFeature } from "./settings.js";
import { sameDay } from "./texts.js";
import { useThread } from "./use-timeline.js";

/** One row of a message list. It has either a `message` or an `event`. */
export interface TimelineRow {
  /** Stays the same when an unsent message is stored. */
  key: string;
  /** Missing for an unsent message. */
  seq?: number;
  time: number;
  message?: TimelineMessage | Outgoing;
  /** A system message, such as a new member. */
  event?: Entry;
  newDay: boolean;
  /** The message follows closely on another one of its author. */
  continued: boolean;
  /** The unread marker belongs above this row. */
  firstUnread: boolean;
  /** For the user's own message, the number of other members who have read it. */
  readBy: number;
  /** Whether the user's own message has reached a device of every other member. */
  delivered?: boolean;
}

/** The result of {@link useRows}. */
export interface TimelineRows {
  rows: readonly TimelineRow[];
  /** The row to scroll to. Each jump makes a new object. */
  target?: { seq: number; highlight: boolean };
}

// Messages that have been the first of a list. They keep their author's name when older ones load, so that nothing on the screen moves.
const formerFirsts = new WeakSet<object>();

type Item = Pick<TimelineRow, "key" | "seq" | "time" | "message" | "event">;

/** Returns the rows of a conversation or thread, oldest first. It opens at its first unread message. */
export function useRows(conv: string, root = 0): TimelineRows {
  const chat = useChat();
  const timeline = repliesOf(chat, conv, root);
  const { messages, pending, events, receipts, info, row, unreadFrom, focus } = useThread(conv, root);
  const [showsEvents, showsMarker, showsReceipts] = [useFeature("systemMessages"), useFeature("unreadMarker"), useFeature("receipts")];
  const [gathered] = useState(() => new WeakMap<TimelineMessage | Entry, TimelineMessage | Entry>());
  const items = useMemo(() => {
    const system = showsEvents && !root ? events.filter(isSystemMessage) : [];
    const stored = [...messages, ...system].sort((a, b) => a.seq - b.seq);
    return keyed([...gather(stored, gathered), ...pending], chat.user);
  }, [messages, pending, events, showsEvents, root, gathered, chat.user]);

  useEffect(() => timeline.attach((live) => followAuthors(peopleOf(chat).profiles, live)), [chat, timeline]);

  const opensAt = unreadFrom?.seq;
  useEffect(() => {
    if (opensAt && !timeline.navigated) timeline.jumpToUnread(opensAt).catch(() => {}); // useReading tries again
  }, [timeline, opensAt]);
  const target = useMemo(() => {
    const seq = focus && (messages.find((message) => message.seq >= focus.seq) ?? messages.at(-1))?.seq;
    return seq ? { seq, highlight: seq === focus.seq && !focus.unread } : undefined;
  }, [focus]); // later messages must not repeat the jump

  const from = showsMarker ? (focus?.unread ? focus.seq : opensAt) : undefined;
  const marker = from && reaches(timeline.getSnapshot(), from) ? messages.find(({ seq, sender }) => seq >= from && sender !== chat.user)?.seq : undefined;
  const delivery = useCallback(
    (seq: number) => deliveryOf(seq, chat.user, { receipts: showsReceipts ? receipts : [], events, info, row }),
    [chat.user, showsReceipts, receipts, events, info, row?.kind, row?.member_count],
  );
  const rows = useMemo(() => items.map((item, i) => rowOf(item, items[i - 1], chat.user, delivery, marker)), [items, chat.user, delivery, marker]);
  return { rows, target };
}

/** Returns whether the loaded messages reach back to a sequence number. */
const reaches = ({ messages, events, hasOlder }: TimelineState, seq: number): boolean =>
  !hasOlder || Math.min(messages[0]?.seq ?? Infinity, events?.[0]?.seq ?? Infinity) <= seq;

/** Gives each message the key that it had while it was unsent. Senders choose the IDs, so those can repeat. */
function keyed(all: (TimelineMessage | Outgoing | Entry)[], self: string): Item[] {
  const items = new Map<string, Item>();
  const add = (item: Item) => items.set(item.key, item);
  for (const one of all) {
    if ("type" in one) {
      add({ key: String(one.seq), seq: one.seq, time: one.time, event: one });
      continue;
    }
    const { seq, sender } = "seq" in one ? one : { seq: undefined, sender: self };
    const key = `${sender} ${one.id}`;
    const unique = !!one.id && !items.has(key);
    if (unique || seq) add({ key: unique ? key : String(seq), seq, time: one.time, message: one });
  }
  return [...items.values()];
}

/** The getters limit the work to the rows that are rendered. */
function rowOf(item: Item, previous: Item | undefined, self: string, delivery: (seq: number) => Delivery, marker: number | undefined): TimelineRow {
  const { key, seq, time, message, event } = item;
  const firstUnread = !!marker && seq === marker;
  const ownDelivery = () => (message && "seq" in message && message.sender === self && !message.entry?.only ? delivery(message.seq) : undefined);
  return {
    key, seq, time, message, event, firstUnread,
    get newDay() {
      return !previous || !sameDay(previous.time, time);
    },
    get continued() {
      if (message && !previous) formerFirsts.add(message);
      return !!message && !!previous?.message && !firstUnread && !formerFirsts.has(message) && continues(previous.message, message, self);
    },
    get readBy() {
      return ownDelivery()?.readers.length ?? 0;
    },
    get delivered() {
      return (ownDelivery()?.state ?? "sent") !== "sent";
    },
  };
}
