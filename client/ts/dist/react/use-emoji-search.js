"use client";
import { useEffect, useMemo, useState } from "react";
import { customEmojiOf } from "../emoji/custom.js";
import { loadEmoji } from "../emoji/load.js";
import { emojiSections } from "../emoji/sections.js";
import { namedCustom } from "../emoji/shortcodes.js";
import { isPrivate } from "../message.js";
import { useChat, useConnection } from "./provider.js";
import { useFormat } from "./settings.js";
import { isOffered, useQuickReactions } from "./use-emoji.js";
/** Returns the sections of an emoji picker, whose titles are the texts `emoji.ID`. Until the emoji have loaded, it has only the favorites. */
export function useEmojiSearch(conv, query) {
    const client = useChat();
    const { locale } = useFormat();
    const online = useConnection().phase === "online";
    const favorites = useQuickReactions(conv, Infinity);
    const [names, setNames] = useState();
    const [custom, setCustom] = useState([]);
    const withCustom = !isPrivate(conv);
    useEffect(() => {
        // The English keywords appear first, and remain if the translated ones do not load.
        loadEmoji(client).then(setNames, () => setNames(null)).then(() => loadEmoji(client, locale)).then(setNames, () => { });
        if (withCustom)
            customEmojiOf(client).all().then((all) => setCustom(all.map(namedCustom)), () => { });
    }, [client, locale, withCustom, online]);
    const sections = useMemo(() => {
        const all = emojiSections(names, withCustom ? custom : [], favorites, query);
        return all.map(({ id, emoji }) => ({ id, emoji: emoji.filter(({ sign }) => isOffered(conv, sign)) })).filter(({ emoji }, i) => !i || emoji.length);
    }, [conv, names, withCustom, custom, favorites, query]);
    return { sections, status: names ? "ready" : names === null ? "failed" : "loading" };
}
