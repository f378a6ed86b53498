"use client";
import { useEffect, useLayoutEffect, useState } from "react";
import { plainLine } from "../messages/blocks.js";
import type { TimelineMessage } from "../state/snapshot.js";
import { repliesOf } from "../timeline.js";
import { useName } from "./names.js";
import { useChat, useConnection } from "./provider.js";
import { useFormat } from "./settings.js";
import { useRows, type TimelineRow, type TimelineRows } from "./use-rows.js";
import { useThread } from "./use-timeline.js";

const slideAfter = 12; // rows that the reader can scroll before the rendered range follows
const highlightFor = 3000; // ms

/** Where the reader is. */
export interface Position {
  /** The reader follows the newest message. */
  pinned: boolean;
  /** The index of the row in the middle of the view. */
  middle: number;
  /** Less than two screens remain above the view. */
  nearTop: boolean;
  nearBottom: boolean;
}

/** The result of {@link useRowWindow}. */
export interface RowWindow extends TimelineRows {
  /** The sequence number of the message to highlight, or 0. */
  highlighted: number;
  /** Whether the last row is the newest message. */
  atLatest: boolean;
  /** Whether the reader has left the newest message. */
  away: boolean;
  onPosition(this: void, position: Position): void;
  toLatest(this: void): void;
  /** Set if the first row is the oldest loaded one, and there is more history. */
  loadOlder?(this: void): void;
}

/** Returns the rows around the reader's position, and loads history near their ends. `pin` must scroll to the end, and follow it. */
export function useRowWindow(conv: string, root: number, pin: () => void, rowsMax = 100): RowWindow {
  const [chat, timeline] = [useChat(), useThread(conv, root)];
  const { status, pending, hasOlder, hasNewer } = timeline;
  const { rows: all, target } = useRows(conv, root);
  const highlighted = useHighlight(target);
  const [center, setCenter] = useState<Partial<TimelineRow>>(); // of the rendered range; undefined while the reader follows the newest message
  const [centered, setCentered] = useState<typeof target>();
  if (target !== centered) {
    setCentered(target);
    setCenter(target);
  }
  const at = center ? all.findIndex(({ key, seq = Infinity }) => (center.seq ? seq >= center.seq : key === center.key)) : all.length;
  const start = Math.max(0, Math.min((at < 0 ? all.length : at) - rowsMax / 2, all.length - rowsMax));
  const atEnd = start + rowsMax >= all.length;

  const connection = useConnection();
  const [failedOn, setFailedOn] = useState<unknown>(); // after a failure, only a click or a new connection loads history again
  const load = (page: () => Promise<void>) => void page().then(() => setFailedOn(undefined), () => setFailedOn(connection));
  const onPosition = ({ pinned, middle, nearTop, nearBottom }: Position) => {
    if (pinned) setCenter(undefined);
    else if (!center || Math.abs(start + middle - at) > slideAfter) setCenter(all[start + middle]);
    if (failedOn === connection || status !== "live") return;
    if (nearTop && !start && hasOlder && !timeline.loadingOlder) load(timeline.loadOlder);
    if (nearBottom && atEnd && hasNewer && !pinned) load(timeline.loadNewer);
  };
  const reading = center?.seq;
  useEffect(() => (reading ? repliesOf(chat, conv, root).keep(reading) : undefined), [chat, conv, root, reading, status]);

  const toLatest = () => {
    void timeline.jumpTo();
    pin();
  };
  const writing = pending.at(-1)?.state === "failed" ? undefined : pending.at(-1)?.id;
  useLayoutEffect(() => void (writing && toLatest()), [writing]);

  const loadOlder = hasOlder && !start ? () => load(timeline.loadOlder) : undefined;
  const rows = all.slice(start, start + rowsMax);
  return { rows, target, highlighted, atLatest: atEnd && !hasNewer, away: !!center || hasNewer, onPosition, toLatest, loadOlder };
}

/** Returns the sequence number of the message that the user has just jumped to, or 0. */
function useHighlight(target: TimelineRows["target"]): number {
  const [faded, setFaded] = useState<typeof target>();
  useEffect(() => {
    const timer = setTimeout(() => setFaded(target), highlightFor);
    return () => clearTimeout(timer);
  }, [target]);
  return target?.highlight && target !== faded ? target.seq : 0;
}

/** Returns what a screen reader should say about the newest message, or "" unless another user has sent it since the component mounted. */
export function useAnnouncement(newest: TimelineMessage | undefined): string {
  const [chat, format, name] = [useChat(), useFormat(), useName(newest?.sender ?? "")];
  const [known] = useState(newest?.seq ?? 0);
  const fresh = newest && newest.seq > known && newest.sender !== chat.user && !newest.more && !newest.deleted;
  const text = fresh && (plainLine(newest.text, newest.content_type) || format.text("attachments", { count: newest.attachments.length }));
  return text ? `${format.text("author", { name })} ${text}` : "";
}
