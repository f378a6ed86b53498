"use client";
// The mentions and custom emoji in a message.
import { useCallback, useMemo, useSyncExternalStore } from "react";
import { rosterOf } from "../compose/audience.js";
import { customEmojiOf } from "../emoji/custom.js";
import { isPrivate, structureOf } from "../message.js";
import { highlightsOf } from "../messages/highlight.js";
import { parseMessage } from "../messages/tree.js";
import { isCrowded } from "../state/membership.js";
import { peopleOf } from "../state/people.js";
import { timelineOf } from "../timeline.js";
import { useNamed } from "./names.js";
import { useChat } from "./provider.js";
import { useFeature } from "./settings.js";
import { useUserGroups } from "./use-user-groups.js";
const crowdedMaxAge = 3_600_000; // ms; a mention must not cause a request from every member of a large channel
// The `subscribe` function for a store that a message does not need.
const unsubscribed = () => () => { };
/** Returns a function that finds the custom emoji in a text. It finds none in an encrypted conversation. */
export function useCustomEmoji(conv, needed = true) {
    const emoji = customEmojiOf(useChat());
    const usable = needed && !!conv && !isPrivate(conv);
    const version = useSyncExternalStore(usable ? emoji.subscribe : unsubscribed, () => (usable ? emoji.getSnapshot() : -1), () => -1);
    return useCallback((text) => (version < 0 ? [] : emoji.rangesIn(text)), [emoji, version]);
}
/** Loads the names of some users. The result is the same object until one of them changes. */
function useNames(users) {
    const people = peopleOf(useChat());
    const json = useNamed((label) => JSON.stringify(users.map((user) => {
        const { name = user, unknown } = people.getSnapshot().get(user) ?? {};
        return [user, { label: label(user), name, unknown }];
    })));
    return useMemo(() => {
        const names = new Map(JSON.parse(json));
        return {
            name: (user) => names.get(user)?.label ?? user,
            person: (user) => ({ user, name: names.get(user)?.name }),
            unknown: (user) => !!names.get(user)?.unknown,
        };
    }, [json]);
}
function mentionedBy(message) {
    if (!("seq" in message))
        return message;
    const { entry, text } = message;
    return { ...(entry && structureOf(entry)), editedText: text === entry?.text ? undefined : text };
}
/** Returns the function that finds the mentions and custom emoji of a message. */
export function useMarks(conv, message) {
    const client = useChat();
    const me = client.user;
    const text = message?.text ?? "";
    const timeline = useFeature("mentions") && /[@＠]/.test(text) ? timelineOf(client, conv) : undefined;
    const info = useSyncExternalStore(timeline?.subscribe ?? unsubscribed, () => timeline?.getSnapshot().info, () => undefined);
    const groups = useUserGroups(!!timeline, isCrowded({ info }) ? crowdedMaxAge : undefined);
    const subject = timeline && message;
    const { find, users } = useMemo(() => {
        const mentioned = subject && mentionedBy(subject);
        const roster = rosterOf({ info, entries: [] });
        const find = (part, names) => (mentioned ? highlightsOf(part, mentioned, { ...roster, ...names, me, groups }) : []);
        // The first pass only collects the users whose names are needed.
        const needed = new Set();
        const need = (user) => (needed.add(user), user);
        find(subject?.text ?? "", { name: need, person: (user) => ({ user: need(user) }) });
        return { find, users: [...needed] };
    }, [subject, info, me, groups]);
    const names = useNames(users);
    const emojiIn = useCustomEmoji(conv, text.includes(":"));
    return useCallback((part) => [...find(part, names), ...emojiIn(part)], [find, names, emojiIn]);
}
/** Parses a text for display. With its conversation and message, the result includes mentions and custom emoji. */
export function useMessageBlocks(text, contentType, conv = "", message) {
    const marks = useMarks(conv, message);
    const type = useFeature("markdown") ? contentType : undefined;
    return useMemo(() => parseMessage(text, type, marks), [text, type, marks]);
}
