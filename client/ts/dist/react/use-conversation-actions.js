"use client";
import { partnerOf } from "../names.js";
import { mutedForever } from "../notify.js";
import { inboxWith } from "../state/inbox.js";
import { useChat } from "./provider.js";
import { useFeature } from "./settings.js";
import { useMuted } from "./use-conversations.js";
import { usePermissions } from "./use-permissions.js";
import { useTimeline } from "./use-timeline.js";
/** Returns what the user can do with a conversation as a whole. */
export function useConversationActions(conv) {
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
