"use client";
import { memo, useRef, useState, type ReactElement } from "react";
import { isUserActive } from "../activity.js";
import { measureView } from "../reading.js";
import type { TimelineMessage } from "../state/snapshot.js";
import { useComponents } from "./config.js";
import { Icon } from "./icon-button.js";
import { Message, type MessageProps } from "./message.js";
import { useTypingText } from "./names.js";
import { useConnection, useSignOut } from "./provider.js";
import { Scroller } from "./scroller.js";
import { useFeature, useFormat } from "./settings.js";
import { SystemMessage } from "./system-message.js";
import { useReading, type SkippedMessages } from "./use-reading.js";
import { useAnnouncement, useRowWindow } from "./use-row-window.js";
import type { TimelineRow } from "./use-rows.js";
import { useThread, type TimelineView } from "./use-timeline.js";

/** The props of {@link MessageList}. */
export interface MessageListProps {
  conv: string;
  /** Shows the thread that starts at this message, instead of the conversation. */
  root?: number;
  /** Called when the user opens a thread. Without it, messages have no reply button. */
  onOpenThread?(this: void, root: number): void;
}

/** The messages of a conversation or thread. It loads history while the user scrolls, and marks the visible messages as read. */
export function MessageList({ conv, root = 0, onOpenThread }: MessageListProps): ReactElement {
  const format = useFormat();
  const timeline = useThread(conv, root);
  const { signedOut, error = timeline.error } = useSignOut();
  const denied = signedOut || error?.code === "not_found" || error?.code === "forbidden";
  return (
    <div className="chatnode chatnode-messages" dir={format.dir}>
      {!denied && <Rows key={`${root} ${conv}`} conv={conv} root={root} onOpenThread={onOpenThread} timeline={timeline} />}
      {error && (
        <p className="chatnode-notice" role="alert">
          {format.error(denied && error.code !== "unauthenticated" ? { code: "not_found" } : error)}{" "}
          {!denied && <button type="button" className="chatnode-link" onClick={timeline.reload}>{format.text("retry")}</button>}
        </p>
      )}
      <Typing users={root || denied ? [] : timeline.typing} />
    </div>
  );
}

function Rows({ conv, root, onOpenThread, timeline }: MessageListProps & { root: number; timeline: TimelineView }): ReactElement {
  const { status, messages, info, hasNewer, incomplete } = timeline;
  const offline = useConnection().phase !== "online";
  const format = useFormat();
  const scroller = useRef<Scroller>(null);
  const list = useRef<HTMLOListElement>(null);
  const { rows, target, highlighted, atLatest, away, onPosition, toLatest, loadOlder } = useRowWindow(conv, root, () => scroller.current!.pin());
  const look = () => (isWatched(list.current) ? measureView(list.current.closest(".chatnode-scroller"), "data-end", atLatest) : undefined);
  const [skipped, setSkipped] = useState<SkippedMessages>();
  useReading(conv, root, look, setSkipped);
  return (
    <>
      <Scroller ref={scroller} label={format.text(root ? "thread" : "messages")} atLatest={atLatest} target={target} onPosition={onPosition}>
        <div className="chatnode-older">
          {loadOlder && <button type="button" className="chatnode-link" onClick={loadOlder}>{format.text("older")}</button>}
        </div>
        {!rows.length && status !== "failed" && <p className="chatnode-notice">{format.text(status === "live" ? "noMessages" : "loading")}</p>}
        <ol className="chatnode-reset" ref={list}>
          {rows.map(({ key, ...row }) => (
            <Row
              key={key} {...row} {...{ conv, root, onOpenThread }} oneToOne={info?.member_count === 2}
              targeted={!!row.seq && row.seq === target?.seq} highlighted={row.seq === highlighted}
            />
          ))}
        </ol>
        {offline && incomplete && atLatest && <p className="chatnode-notice">{format.text(root ? "repliesMissing" : "incomplete")}</p>}
      </Scroller>
      {skipped && <Skipped {...skipped} />}
      {away && <button type="button" className="chatnode-latest" onClick={toLatest}>{format.text("latest")}</button>}
      {status === "live" && !hasNewer && <Announcement newest={messages.at(-1)} />}
    </>
  );
}

/** Leads back to the unread messages that the reader has passed. It has a line of its own, so that it covers no message. */
function Skipped({ count, show, markRead }: SkippedMessages): ReactElement {
  const format = useFormat();
  return (
    <div className="chatnode-skipped">
      <button type="button" className="chatnode-link" onClick={show}>
        <Icon icon="send" />{count ? format.text("newCount", { count }) : format.text("newReplies")}
      </button>
      <button type="button" className="chatnode-link" onClick={markRead}><Icon icon="check" />{format.text("markRead")}</button>
    </div>
  );
}

/** Returns whether a person is at the page, and the list is not transparent. */
function isWatched(list: Element | null): list is Element {
  return isUserActive() && !!list && list.checkVisibility?.({ opacityProperty: true }) !== false;
}

type RowProps = Omit<TimelineRow, "key"> & Omit<MessageProps, "message"> & { targeted: boolean; highlighted: boolean };

const Row = /* @__PURE__ */ memo(function Row({ seq, time, message, event, newDay, firstUnread, targeted, highlighted, ...props }: RowProps): ReactElement {
  const { Message: Content = Message, SystemMessage: Notice = SystemMessage, UnreadMarker: Marker = UnreadMarker } = useComponents();
  const format = useFormat();
  return (
    <li data-target={targeted || undefined}>
      {newDay && <p className="chatnode-day">{format.date(time)}</p>}
      {firstUnread && <Marker />}
      <div className="chatnode-row" data-highlighted={highlighted || undefined}>
        {message ? <Content message={message} {...props} /> : <Notice entry={event!} />}
      </div>
      {message && seq && <span data-end={seq} />}
    </li>
  );
});

/** The line above the first unread message. */
export function UnreadMarker(): ReactElement {
  return <p className="chatnode-unread-marker">{useFormat().text("newMessages")}</p>;
}

/** Lets screen readers announce the messages of other users as they arrive. */
function Announcement({ newest }: { newest: TimelineMessage | undefined }): ReactElement {
  const text = useAnnouncement(newest);
  return <div className="chatnode-hidden" aria-live="polite">{text && <p className="chatnode-reset" key={newest!.seq}>{text}</p>}</div>;
}

function Typing({ users }: { users: readonly string[] }): ReactElement {
  return <p className="chatnode-typing">{useTypingText(useFeature("typing") ? users : [])}</p>;
}
