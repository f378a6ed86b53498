"use client";
import { useEffect, useState } from "react";
import { watchGuests } from "../compose/guests.js";
import { isCrowded } from "../state/membership.js";
import { useChat, usePerson } from "./provider.js";
import { useFormat } from "./settings.js";
import {} from "./use-timeline.js";
/** Returns whether guests will read a draft. */
export function useGuests(draft, timeline) {
    const chat = useChat();
    const [withGuests, setWithGuests] = useState();
    const members = isCrowded(timeline) || timeline.info; // in a crowded channel, a join must not cause a request from every member
    useEffect(() => watchGuests(chat, draft.conv, (present) => setWithGuests(present ? draft : undefined), draft), [chat, draft, members]);
    return withGuests === draft;
}
/** Returns the label "Guest" for a guest, and "" for anyone else. */
export function useGuestLabel(user) {
    const format = useFormat();
    return usePerson(user).guest ? format.text("guest") : "";
}
