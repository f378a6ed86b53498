"use client";
import { partnerOf } from "../names.js";
import { mutedForever } from "../notify.js";
import { inboxWith } from "../state/inbox.js";
import { useChat } from "./provider.js";
import { useFeature } from "./settings.js";
import { useMuted } from "./use-conversations.js";
import { usePermissions } from "./use-permissions.js";
import { useTimeline } from "./use-timeline.js";

/** The result of {@link useConversationActions}. Each function is set only if the user may call it and its feature is on. */
export interface ConversationActions {
  muted: boolean;
  archived: boolean;
  /** Whether to offer the list of members. */
  hasMembers: boolean;
  setMuted?(this: void, muted: boolean): Promise<void>;
  setArchived?(this: void, archived: boolean): Promise<void>;
  leave?(this: void): Promise<unknown>;
}

/** Returns what the user can do with a conversation as a whole. */
export function useConversationActions(conv: string): ConversationActions {
  const [chat, { row, info, error }, may] = [useChat(), useTimeline(conv), usePermissions(conv)];
  const settable = may.mute && !!row && !error;
  return {
    muted: useMuted(row),
    archived: !!row?.archived,
    hasMembers: useFeature("members") && !!info && !error && !partnerOf(conv, chat.user),
    setMuted: useFeature("mute") && settable ? (muted) => inboxWith(chat, conv).update(conv, { muted_until: muted ? mutedForever : 0 }) : undefined,
    setArchived: useFeature("archive") && settable ? (archived) => inboxWith(chat, conv).update(conv, { archived }) : undefined,
    leave: useFeature("leave") && may.leave ? () => chat.members(conv, [{ user: chat.user, role: "none" }]) : undefined,
  };
}
