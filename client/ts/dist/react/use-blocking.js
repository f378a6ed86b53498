"use client";
import { useSyncExternalStore } from "react";
import { directID } from "../message.js";
import { pairOf, partnerOf } from "../names.js";
import { inboxWith } from "../state/inbox.js";
import { useChat } from "./provider.js";
import { useFeature } from "./settings.js";
import { usePermissions } from "./use-permissions.js";
import { useTimeline } from "./use-timeline.js";
const noChanges = () => () => { };
/** Returns whether the user has blocked the other user of a conversation. A block is a setting of their direct conversation. */
export function useBlocking(conv) {
    const chat = useChat();
    const { row, info, error } = useTimeline(conv);
    const may = usePermissions(conv);
    const pair = info?.kind === "group" && info.member_count === 2 ? info.members.map(({ user }) => user) : [];
    const direct = pair.includes(chat.user) ? directID(pair[0], pair[1]) : conv;
    const partner = partnerOf(direct, chat.user);
    const other = partner === chat.user ? "" : partner;
    const settable = useFeature("block") && may.mute && !!other && !!row && !error;
    const inbox = settable && !pairOf(conv) ? inboxWith(chat, direct) : undefined;
    const blocked = useSyncExternalStore(inbox?.subscribe ?? noChanges, () => !!(inbox ? inbox.row(direct) : row)?.blocked, () => false);
    return { other, blocked, setBlocked: settable ? (blocked) => inboxWith(chat, direct).update(direct, { blocked }) : undefined };
}
