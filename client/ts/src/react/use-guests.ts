"use client";
import { useEffect, useState } from "react";
import type { Draft } from "../compose/draft.js";
import { watchGuests } from "../compose/guests.js";
import { membersVersionOf } from "../state/membership.js";
import { useChat, usePerson } from "./provider.js";
import { useFormat } from "./settings.js";
import { type TimelineView } from "./use-timeline.js";

/** Returns whether guests will read a draft. */
export function useGuests(draft: Draft, timeline: TimelineView): boolean {
  const chat = useChat();
  const [withGuests, setWithGuests] = useState<Draft>();
  const members = membersVersionOf(timeline);
  const report = (present: boolean) => setWithGuests(present ? draft : undefined);
  useEffect(() => watchGuests(chat, draft.conv, report, draft, members), [chat, draft, members]);
  return withGuests === draft;
}

/** Returns the label "Bot" or "Guest", or "" for anyone else. */
export function useUserLabel(user: string): string {
  const format = useFormat();
  const { bot, guest } = usePerson(user);
  return bot ? format.text("bot") : guest ? format.text("guest") : "";
}
