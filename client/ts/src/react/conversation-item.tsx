"use client";
import type { ReactElement } from "react";
import type { FeedRow } from "../protocol.js";
import { ConfiguredAvatar } from "./configured-avatar.js";
import { Icon } from "./icon-button.js";
import { useFormat } from "./settings.js";
import { useInboxItem } from "./use-conversations.js";

/** The props of {@link ConversationItem}. */
export interface ConversationItemProps {
  row: FeedRow;
  selected: boolean;
  onSelect(conv: string): void;
}

/** One row of the conversation list. */
export function ConversationItem({ row, selected, onSelect }: ConversationItemProps): ReactElement {
  const { conv } = row;
  const { title, partner, label, text, draft, time, muted } = useInboxItem(row, selected);
  return (
    <button type="button" className="chatnode-item" aria-current={selected || undefined} onClick={() => onSelect(conv)}>
      {partner ? <ConfiguredAvatar user={partner} size={44} /> : <ConfiguredAvatar conv={conv} name={title} avatar={row.avatar} size={44} />}
      <strong dir="auto">{title}</strong>
      <small>{time}</small>
      <span className="chatnode-preview">{label && <span data-draft={draft || undefined}>{label}</span>} <span dir="auto">{text}</span></span>
      <Badges row={row} muted={muted} />
    </button>
  );
}

/** The signs for a mute, and for unread mentions, replies and messages. */
export function Badges({ row, muted }: { row: Partial<FeedRow>; muted?: boolean }): ReactElement {
  const { unread = 0, threads = 0, mentioned, marked_unread } = row;
  const format = useFormat();
  return (
    <span className="chatnode-badges" data-muted={muted || undefined}>
      {muted && <Icon icon="mute" label={format.text("muted")} />}
      {mentioned && unread > 0 && <Icon icon="at" label={format.text("mentioned")} />}
      {threads > 0 && <Icon icon="thread" label={format.text("newThreadReplies")} />}
      {(unread > 0 || marked_unread) && (
        <span className="chatnode-badge" role="img" aria-label={format.text(unread ? "unread" : "markedUnread", { count: unread })}>
          {unread > 0 && format.number(unread)}
        </span>
      )}
    </span>
  );
}
