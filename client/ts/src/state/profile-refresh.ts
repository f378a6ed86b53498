// When profiles are read again. The server does not announce their changes.
import type { Client } from "../client.js";
import type { Entry } from "../protocol.js";
import type { LiveTimeline } from "./live-timeline.js";
import type { Profiles } from "./profiles.js";

const refreshEvery = 1000; // ms
const doubtAuthorsEvery = 30_000; // ms
const authorsMax = 20; // of the latest entries
const smallMax = 100; // members; in a larger conversation, each message would cause too many requests

/** Keeps the profiles up to date while the client is connected and the page is visible, until the returned function is called. */
export function keepProfiles(profiles: Profiles, client: Client): () => void {
  const timer = setInterval(() => client.current && !globalThis.document?.hidden && profiles.refresh(), refreshEvery);
  (timer as { unref?(): void }).unref?.();
  return () => clearInterval(timer);
}

/**
 * Reads the profiles of a timeline's latest authors again: now, when the window regains the focus, with each message, and periodically.
 * Returns a function that stops it.
 */
export function followAuthors(profiles: Profiles, timeline: LiveTimeline): () => void {
  const doubt = (entries: Entry[]) => entries.slice(-authorsMax).forEach(({ sender }) => profiles.doubt(sender));
  const doubtAll = () => {
    doubt(timeline.log.entries);
    for (const user of [timeline.me, timeline.other]) profiles.doubt(user);
  };
  const take = (entries: Entry[]) => void (timeline.size <= smallMax && doubt(entries));
  const timer = setInterval(() => timeline.size <= smallMax && doubtAll(), doubtAuthorsEvery);
  doubtAll();
  globalThis.addEventListener?.("focus", doubtAll);
  timeline.live.add(take);
  return () => {
    clearInterval(timer);
    globalThis.removeEventListener?.("focus", doubtAll);
    timeline.live.delete(take);
  };
}
