// Finds out whether a conversation has guests, so that a member knows who will read a message.
import type { Client } from "../client.js";
import { ChatError } from "../errors.js";
import { partnerOf } from "../names.js";
import { findMembers } from "../people.js";
import { idleTimer, type Timer } from "../retry.js";
import { caches } from "../state/cache.js";
import { newestOf } from "../state/paced.js";
import { profiles } from "../state/profiles.js";
import { onConnected, perClient } from "../state/store.js";
import type { Draft } from "./draft.js";

const trustFor = 30_000; // ms
const retryAfter = 2000; // ms, doubled after each failure

async function hasGuests(client: Client, conv: string): Promise<boolean> {
  const partner = partnerOf(conv, client.user);
  if (partner) return !!(await profiles(client, [partner]))[0]?.guest;
  const { guest_count, guests_unknown } = await findMembers(client, conv, "", { limit: 1 });
  if (guests_unknown) throw new ChatError("unavailable", "the guests could not be counted");
  return !!guest_count;
}

const requestsOf = /* @__PURE__ */ perClient(() => new Map<string, Promise<boolean>>());

/** Lets the notices of one render share a request, such as those in a list of scheduled messages. */
function askOnce(client: Client, conv: string): Promise<boolean> {
  const requests = requestsOf(client);
  if (!requests.has(conv)) {
    requests.set(conv, hasGuests(client, conv));
    queueMicrotask(() => requests.delete(conv));
  }
  return requests.get(conv)!;
}

/** The latest answer for each conversation, with its time and the members that it applies to. */
const answersOf = /* @__PURE__ */ perClient(() => new Map<string, { present: boolean; askedAt: number; members: number }>());

/**
 * Reports whether a conversation has guests, first from the cache and then from the server. Returns a function that stops it. Start it again
 * when the members change. Nothing announces that a member has become a guest, so it also asks now and then while the user types in `draft`.
 * `members` comes from `membersVersionOf`. While it stays the same and is not 0, a recent guest count is reused.
 */
export function watchGuests(client: Client, conv: string, report: (present: boolean) => void, draft?: Draft, members = 0): () => void {
  const [cache, key] = [caches.get(client), `guests/${conv}`];
  let [askedAt, answered, stopped] = [0, false, false];
  let failures = 0;
  let timer: Timer;
  const load = newestOf(() => askOnce(client, conv), (present) => {
    if (stopped) return;
    failures = 0;
    answered = true;
    answersOf(client).set(conv, { present, askedAt, members });
    report(present);
    void (present ? cache?.set(key, true) : cache?.delete(key));
  });
  const ask = () => {
    if (client.state.phase !== "online" || client.known?.guest) return;
    askedAt = Date.now();
    load().catch(({ retry }) => {
      clearTimeout(timer);
      if (retry && !stopped) timer = idleTimer(ask, Math.min(trustFor, retryAfter * 2 ** failures++)); // until then, the last answer stays
    });
  };
  const last = answersOf(client).get(conv);
  const isRecent = last && Date.now() - last.askedAt <= trustFor;
  if (isRecent && members && last.members === members) {
    askedAt = last.askedAt;
    report(last.present);
  } else {
    void cache?.get(key).then((present) => present && !answered && !stopped && report(true));
    ask();
  }
  const stops = [onConnected(client, ask), draft?.typed.listen(() => Date.now() - askedAt > trustFor && ask())];
  return () => {
    stopped = true;
    clearTimeout(timer);
    for (const stop of stops) stop?.();
  };
}
