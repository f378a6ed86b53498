"use client";
import { useEffect, useRef, useState, useSyncExternalStore } from "react";
import { draftOf } from "../compose/drafts.js";
import { favoritesOf } from "../emoji/favorites.js";
import { deleteMessage, foldReactions, hasReaction, offeredActions, toggleReaction } from "../messages/actions.js";
import { plainLine } from "../messages/blocks.js";
import { reportMessage } from "../moderate.js";
import { countReaction, sameReaction } from "../reactions.js";
import { dropPreview } from "../sharing.js";
import { repliesOf } from "../timeline.js";
import { useChat } from "./provider.js";
import { useFeature, useFormat } from "./settings.js";
import { usePermissions } from "./use-permissions.js";
/** The key of each action's label in `defaultTexts`. */
export const actionTexts = {
    react: "react", quote: "quoteMessage", thread: "replyInThread", edit: "editAction", copy: "copyText", report: "reportMessage", delete: "deleteMessage",
};
/** Returns the actions of a message. In a thread, `root` is its first message. An unsent message has none. */
export function useMessageActions(conv, message, root = 0) {
    const client = useChat();
    const may = usePermissions(conv);
    const stored = "seq" in message ? message : undefined;
    const seq = stored?.seq ?? 0;
    const wanted = {
        react: useFeature("reactions"),
        quote: useFeature("quotes"),
        thread: useFeature("threads") && !root,
        edit: useFeature("edit"),
        copy: useFeature("copy"),
        report: useFeature("report"),
        delete: useFeature("delete"),
    };
    const { counts, mine, toggle } = useReactions(conv, stored);
    const isVote = (emoji) => stored?.poll?.options.some(({ reaction }) => sameReaction(reaction, emoji));
    const reacts = wanted.react && may.react;
    useEffect(() => (reacts ? favoritesOf(client).sync() : undefined), [client, reacts]);
    return {
        offered: stored ? offeredActions(stored, may, client.user).filter((action) => wanted[action]) : [],
        reactions: (wanted.react && !stored?.deleted ? counts : []).filter(({ text }) => !isVote(text)).map((reaction) => {
            const own = hasReaction(mine, reaction.text);
            return { ...reaction, own, enabled: own ? may.unreact : may.react };
        }),
        toggleReaction: toggle,
        quote: () => stored && draftOf(client, conv, root).quote(stored),
        edit: () => stored && draftOf(client, conv, root).startEdit(stored),
        remove: () => deleteMessage(client, { conv, seq }),
        report: (reason) => reportMessage(client, conv, seq, reason.trim()),
        removePreview: may.removePreview && stored?.sender === client.user ? () => dropPreview(client, conv, seq) : undefined,
    };
}
/** Shows the user's reactions immediately, and sends them one after another so that a double click undoes itself. */
function useReactions(conv, message) {
    const client = useChat();
    const [toggles, setToggles] = useState([]);
    const latest = useRef(message);
    const queue = useRef(undefined);
    useEffect(() => void (latest.current = message));
    let counts = foldReactions(message?.reactions ?? []);
    let mine = message?.ownReactions ?? [];
    for (const { emoji, on, confirmedAt = message } of toggles) {
        if (confirmedAt !== message || hasReaction(mine, emoji) === on)
            continue;
        counts = countReaction(counts, emoji, on ? 1 : -1);
        mine = on ? [...mine, emoji] : mine.filter((one) => !sameReaction(one, emoji));
    }
    const toggle = async (emoji) => {
        if (!message)
            return;
        const next = { emoji, on: !hasReaction(mine, emoji) };
        if (next.on)
            favoritesOf(client).count(emoji, conv);
        setToggles((all) => [...all.filter((one) => !sameReaction(one.emoji, emoji)), next]);
        const sent = Promise.resolve(queue.current).then(() => toggleReaction(client, { conv, seq: message.seq }, mine, emoji));
        queue.current = sent.then(() => (next.confirmedAt = latest.current), () => setToggles((all) => all.filter((one) => one !== next)));
        await sent;
    };
    return { counts, mine, toggle };
}
/** Returns the quoted message `seq`, and follows its edits and its deletion. In a thread, `root` is its first message. */
export function useQuote(conv, seq, root = 0) {
    const format = useFormat();
    const timeline = repliesOf(useChat(), conv, root);
    const message = useSyncExternalStore(timeline.subscribe, () => timeline.getSnapshot().quotes?.get(seq), () => undefined);
    useEffect(() => timeline.quote(seq), [timeline, seq]);
    const summary = ({ deleted, entry, text, content_type, attachments }) => {
        if (deleted || entry.unreadable)
            return format.text(deleted ? "deleted" : "encrypted");
        return plainLine(text, content_type) || format.text("attachments", { count: attachments.length });
    };
    return { message, line: message ? summary(message) : format.text("earlierMessage"), jump: () => timeline.jumpTo(seq) };
}
