import { memo, useEffect, useRef, useState, type ReactElement } from "react";
import { AccessibilityInfo, StyleSheet, View } from "react-native";
import { useTypingText } from "../react/names.js";
import { useConnection, useSignOut } from "../react/provider.js";
import { useFeature, useFormat } from "../react/settings.js";
import { useReading, type SkippedMessages } from "../react/use-reading.js";
import { useAnnouncement, useRowWindow } from "../react/use-row-window.js";
import type { TimelineRow } from "../react/use-rows.js";
import { useThread } from "../react/use-timeline.js";
import type { TimelineMessage } from "../state/snapshot.js";
import { useComponents } from "./config.js";
import { IconButton, Label, layout, MenuItem, Notice, TextButton } from "./controls.js";
import { useVisible } from "./device.js";
import { SystemMessage } from "./message-parts.js";
import { Message, type MessageProps } from "./message.js";
import { hasOverlay } from "./screen.js";
import { Scroller } from "./scroller.js";
import { useColors } from "./theme.js";

const rowsMax = 70; // that have views

/** The props of {@link MessageList}. */
export interface MessageListProps {
  conv: string;
  /** Shows the thread that starts at this message, instead of the conversation. */
  root?: number;
  /** Called when the user opens a thread. Without it, messages offer none. */
  onOpenThread?(this: void, root: number): void;
}

/** The messages of a conversation or thread. It loads history while the user scrolls, and marks what the user could see as read. */
export function MessageList({ conv, root = 0, onOpenThread }: MessageListProps): ReactElement {
  const [format, { error: failure, reload, typing }] = [useFormat(), useThread(conv, root)];
  const { signedOut, error = failure } = useSignOut();
  const denied = signedOut || error?.code === "not_found" || error?.code === "forbidden";
  const typists = useTypingText(useFeature("typing") && !root && !denied ? typing : []);
  return (
    <View style={layout.fill}>
      {!denied && <Rows key={`${root} ${conv}`} conv={conv} root={root} onOpenThread={onOpenThread} />}
      <Notice error text={error && format.error(denied && error.code !== "unauthenticated" ? { code: "not_found" } : error)} />
      {error && !denied && <MenuItem color="accent" label={format.text("retry")} onPress={reload} />}
      <Label size="small" color="muted" numberOfLines={1} style={styles.typing}>{typists}</Label>
    </View>
  );
}

function Rows({ conv, root, onOpenThread }: MessageListProps & { root: number }): ReactElement {
  const [format, visible, { status, info, messages, hasNewer, incomplete }] = [useFormat(), useVisible(), useThread(conv, root)];
  const offline = useConnection().phase !== "online";
  const scroller = useRef<Scroller>(null);
  const { rows, target, highlighted, atLatest, away, onPosition, toLatest } = useRowWindow(conv, root, () => scroller.current?.pin(), rowsMax);
  const [skipped, setSkipped] = useState<SkippedMessages>();
  useReading(conv, root, () => (visible && !hasOverlay() ? scroller.current?.look() : undefined), setSkipped);
  const renderRow = ({ key, ...row }: TimelineRow) => (
    <Row key={key} {...row} {...{ conv, root, onOpenThread }} oneToOne={info?.member_count === 2} highlighted={row.seq === highlighted} />
  );
  return (
    <View style={layout.fill}>
      <Notice text={!rows.length && status !== "failed" && format.text(status === "live" ? "noMessages" : "loading")} />
      <Scroller ref={scroller} label={format.text(root ? "thread" : "messages")} {...{ rows, target, atLatest, renderRow, onPosition }} />
      {skipped && (
        <View style={[layout.row, styles.skipped]}>
          <TextButton label={skipped.count ? format.text("newCount", { count: skipped.count }) : format.text("newReplies")} onPress={skipped.show} />
          <TextButton label={format.text("markRead")} onPress={skipped.markRead} />
        </View>
      )}
      <Notice text={offline && incomplete && format.text(root ? "repliesMissing" : "incomplete")} />
      {away && <View style={styles.latest}><IconButton primary icon="down" label={format.text("latest")} onPress={toLatest} /></View>}
      {visible && status === "live" && !hasNewer && <Announcement newest={messages.at(-1)} />}
    </View>
  );
}

type RowProps = Omit<TimelineRow, "key"> & Omit<MessageProps, "message"> & { highlighted: boolean };

const Row = /* @__PURE__ */ memo(function Row({ time, message, event, newDay, firstUnread, highlighted, ...props }: RowProps): ReactElement {
  const { Message: Content = Message, SystemMessage: Event = SystemMessage } = useComponents();
  const [format, { accent, border }] = [useFormat(), useColors()];
  const line = <View style={[styles.line, { backgroundColor: accent }]} />;
  return (
    <>
      <Notice text={newDay && format.date(time)} />
      {firstUnread && <View style={[layout.row, styles.marker]}>{line}<Label size="small" color="accent" bold>{format.text("newMessages")}</Label>{line}</View>}
      <View style={highlighted && { backgroundColor: border }}>{message ? <Content message={message} {...props} /> : <Event entry={event!} />}</View>
    </>
  );
});

/** Lets screen readers announce the messages of other users as they arrive. */
function Announcement({ newest }: { newest: TimelineMessage | undefined }): null {
  const text = useAnnouncement(newest);
  useEffect(() => void (text && AccessibilityInfo.announceForAccessibility(text)), [text, newest?.seq]);
  return null;
}

const styles = /* @__PURE__ */ StyleSheet.create({
  typing: { minHeight: 18, paddingHorizontal: 16 },
  latest: { position: "absolute", end: 12, bottom: 8 },
  skipped: { paddingStart: 8, paddingEnd: 64 }, // leaves room for the button that goes to the latest message
  marker: { paddingHorizontal: 12, paddingVertical: 6 },
  line: { flex: 1, height: 1 },
});
