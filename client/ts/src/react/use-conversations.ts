"use client";
import { useEffect, useMemo, useReducer } from "react";
import type { ChatError } from "../errors.js";
import { isPrivate } from "../message.js";
import { plainLine } from "../messages/blocks.js";
import { partnerOf } from "../names.js";
import type { FeedRow } from "../protocol.js";
import type { InboxFilter } from "../state/inbox-filter.js";
import type { InboxState } from "../state/inbox.js";
import { useAuthor, useConversationTitle } from "./names.js";
import { useChat, useInbox } from "./provider.js";
import { useFeature, useFormat } from "./settings.js";
import type { Format } from "./texts.js";
import { useDraftText } from "./use-draft.js";

/** The result of {@link useConversations}. */
export interface Conversations extends InboxState {
  /** The rows of the main list. It includes an archived conversation while that has an unread mention. */
  active: readonly FeedRow[];
  archived: readonly FeedRow[];
}

/** What a row of the inbox shows. */
export interface InboxItem {
  title: string;
  /** The other user of a direct conversation, or "". */
  partner: string;
  /** The words before the preview, such as "Ann:" or "Draft:". */
  label: string;
  /** The draft or the last message, as plain text. */
  text: string;
  draft: boolean;
  time: string;
  muted: boolean;
}

/** Like `useInbox`, but separates the conversations that the user has archived. */
export function useConversations(filter?: InboxFilter): Conversations {
  const inbox = useInbox(filter);
  const archives = useFeature("archive");
  return useMemo(() => {
    const { rows } = inbox;
    const active = rows.filter((row) => !archives || !row.archived || (row.mentioned && row.unread > 0));
    return { ...inbox, active, archived: rows.filter((row) => archives && row.archived) };
  }, [inbox, archives]);
}

/** Adds up what is unread in some rows. A conversation that is muted at the time `now` does not count. */
export function unreadOf(rows: readonly FeedRow[], now: number): Pick<FeedRow, "unread" | "threads"> {
  const sum = (field: "unread" | "threads") => rows.reduce((total, row) => total + ((row.muted_until ?? 0) > now ? 0 : (row[field] ?? 0)), 0);
  return { unread: sum("unread"), threads: sum("threads") };
}

/** Explains why the list cannot be read. An invalid filter is the developer's mistake, which only the error's own message describes. */
export const listErrorText = (format: Format, error: ChatError): string => (error.code === "invalid" ? error.message : format.error(error));

/** Returns whether a conversation is muted, and renders again when the mute expires. */
export function useMuted(row: FeedRow | null | undefined): boolean {
  const left = (row?.muted_until ?? 0) - useChat().now();
  const [, render] = useReducer((count: number) => count + 1, 0);
  useEffect(() => {
    const timer = left > 0 && left < 2 ** 30 ? setTimeout(render, left) : undefined;
    return () => clearTimeout(timer);
  });
  return left > 0;
}

/** Returns the texts of a row of the inbox. The conversation that is `open` shows its last message instead of its draft. */
export function useInboxItem(row: FeedRow, open = false): InboxItem {
  const { conv, last } = row;
  const format = useFormat();
  const partner = partnerOf(conv, useChat().user);
  const [title, author, muted] = [useConversationTitle(conv, row), useAuthor(last?.sender ?? ""), useMuted(row)];
  const drafted = plainLine(useDraftText(conv), useFeature("markdown") ? "text/markdown" : undefined);
  const draft = !open && !!drafted;
  const files = last?.attachments ? format.text("attachments", { count: last.attachments }) : "";
  const latest = isPrivate(conv) && row.msg_no ? format.text("encrypted") : plainLine(last?.text ?? "", last?.content_type) || files;
  const name = draft ? format.text("draft") : latest && last?.sender !== partner && author;
  const label = name ? format.text("author", { name }) : "";
  return { title, partner, label, text: draft ? drafted : latest, draft, time: format.recent(last?.time ?? row.time), muted };
}
