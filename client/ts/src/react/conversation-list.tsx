"use client";
import { useState, type ReactElement } from "react";
import type { FeedRow } from "../protocol.js";
import type { InboxFilter } from "../state/inbox-filter.js";
import { useComponents } from "./config.js";
import { NewConversation, Search } from "./conversation-dialogs.js";
import { Badges, ConversationItem } from "./conversation-item.js";
import { Icon, IconButton } from "./icon-button.js";
import { useChat, useSignOut } from "./provider.js";
import { useFeature, useFormat } from "./settings.js";
import { listErrorText, unreadOf, useConversations } from "./use-conversations.js";
import { useGrants } from "./use-grants.js";

const pageRows = 100;

/** The props of {@link ConversationList}. */
export interface ConversationListProps {
  /** The ID of the open conversation. */
  selected?: string;
  /** `seq` is set if the user chose a message in the search. Pass it to `Conversation` as `focus`. */
  onSelect(conv: string, seq?: number): void;
  /** Lists only the conversations that match. */
  filter?: InboxFilter;
}

/** The user's conversations, with previews and unread counts. */
export function ConversationList({ selected, onSelect, filter }: ConversationListProps): ReactElement {
  const { ConversationItem: Item = ConversationItem } = useComponents();
  const [chat, format] = [useChat(), useFormat()];
  const { rows: all, active, archived, status, error } = useConversations(filter);
  const [limit, setLimit] = useState(pageRows);
  const [inArchive, setInArchive] = useState(false);
  if (inArchive && !archived.length) setInArchive(false);
  const rows = inArchive ? archived : active;
  const empty = archived.length ? "allArchived" : status === "live" ? "noConversations" : "loading";
  return (
    <nav className="chatnode chatnode-inbox" dir={format.dir} aria-label={format.text("conversations")}>
      <Tools rows={all} onSelect={onSelect} />
      {archived.length > 0 && (
        <button type="button" className="chatnode-archived" aria-pressed={inArchive} onClick={() => setInArchive(!inArchive)}>
          <Icon icon={inArchive ? "back" : "archive"} />
          {format.text("archived")}
          {!inArchive && <Badges row={unreadOf(archived, chat.now())} />}
        </button>
      )}
      <ul className="chatnode-reset">
        {rows.slice(0, limit).map((row) => <li key={row.conv}><Item row={row} selected={row.conv === selected} onSelect={onSelect} /></li>)}
      </ul>
      {rows.length > limit && (
        <button type="button" className="chatnode-link" onClick={() => setLimit(limit + pageRows)}>{format.text("moreConversations")}</button>
      )}
      {!rows.length && <p className="chatnode-notice">{error ? listErrorText(format, error) : format.text(empty)}</p>}
    </nav>
  );
}

function Tools({ rows, onSelect }: { rows: readonly FeedRow[] } & Pick<ConversationListProps, "onSelect">): ReactElement | null {
  const { Search: Finder = Search, NewConversation: Starter = NewConversation } = useComponents();
  const [format, grants, { signedOut }] = [useFormat(), useGrants(), useSignOut()];
  const searches = useFeature("search") && grants.search;
  const starts = useFeature("newConversation") && (grants.createDirect || grants.createGroup);
  const [open, setOpen] = useState<"search" | "new">();
  if ((!searches && !starts) || signedOut) return null;
  const dialog = { rows, onSelect, onClose: () => setOpen(undefined) };
  return (
    <div className="chatnode-inbox-tools">
      {searches && (
        <button type="button" className="chatnode-search-field" aria-haspopup="dialog" onClick={() => setOpen("search")}>
          <Icon icon="search" />{format.text("search")}
        </button>
      )}
      {starts && <IconButton icon="compose" label={format.text("newConversation")} aria-haspopup="dialog" onClick={() => setOpen("new")} />}
      {open === "search" && <Finder {...dialog} />}
      {open === "new" && <Starter {...dialog} />}
    </div>
  );
}
