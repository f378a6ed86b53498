"use client";
// Leads to messages that are not on the screen: unread replies, mentions, and search results inside threads.
import { useEffect, useRef, useState } from "react";
import type { Client } from "../client.js";
import { threadOf } from "../message.js";
import { isUnseen } from "../notify.js";
import { threadState } from "../threads.js";
import { repliesOf } from "../timeline.js";
import { useChat, useSignOut } from "./provider.js";
import { useGrants } from "./use-grants.js";
import { useTimeline } from "./use-timeline.js";

const mentionsMax = 50;

/** A thread, and optionally the reply to show in it. */
export interface ThreadTarget {
  root: number;
  seq?: number;
}

/** The result of {@link useUnreadTargets}. Each function is set only while it has a destination. */
export interface UnreadTargets {
  /** Finds the first unread reply of the followed thread that was answered last. */
  findReply?(this: void): Promise<ThreadTarget>;
  /** Jumps to the next unread message that mentions the user. */
  showMention?(this: void): Promise<void>;
}

/** Returns the ways to the unread replies and mentions of a conversation. */
export function useUnreadTargets(conv: string): UnreadTargets {
  const chat = useChat();
  const { row, jumpTo } = useTimeline(conv);
  const [{ search }, { signedOut }] = [useGrants(), useSignOut()];
  const visited = useRef(0);
  if (!row || signedOut) return {};
  const findReply = async () => {
    const { thread, unread_from } = await threadState(chat, conv, row.answer!);
    return { root: thread, seq: unread_from ?? row.answer };
  };
  const showMention = async () => {
    const { hits } = await chat.mentions({ conv, limit: mentionsMax });
    const unread = hits.map(({ seq }) => seq).filter((seq) => isUnseen(row, seq)).reverse();
    visited.current = unread.find((seq) => seq > visited.current) ?? unread[0] ?? row.read + 1;
    await jumpTo(visited.current);
  };
  return { ...(row.threads && row.answer && { findReply }), ...(search && row.mentioned && row.unread && { showMention }) };
}

/**
 * Holds the open thread of a conversation. A jump to a reply that is only in its thread opens that thread, and any other jump closes it.
 * It ignores the feature `threads`, because other clients can still write such replies to the user.
 */
export function useOpenThread(conv: string): [root: number, open: (target?: ThreadTarget) => void] {
  const chat = useChat();
  const { focus, messages } = useTimeline(conv);
  const [target, setTarget] = useState<ThreadTarget>();
  useEffect(() => {
    if (!focus || focus.unread) return;
    if (messages.some(({ seq }) => seq === focus.seq)) return setTarget(undefined);
    let current = true;
    rootOf(chat, conv, focus.seq).then((root) => current && root && setTarget({ root, seq: focus.seq }), () => {}); // the list shows the nearest message
    return () => void (current = false);
  }, [chat, conv, focus]);
  useEffect(() => {
    if (target?.seq) repliesOf(chat, conv, target.root).jumpTo(target.seq).catch(() => {}); // the thread shows its own errors
  }, [chat, conv, target]);
  return [target?.root ?? 0, setTarget];
}

async function rootOf(chat: Client, conv: string, seq: number): Promise<number> {
  const [entry] = (await chat.history(conv, { before: seq + 1, limit: 1 })).entries;
  return entry?.seq === seq ? threadOf(entry) : 0;
}
