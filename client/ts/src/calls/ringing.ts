// Ringing is state: every device derives it from the conversation list, so it stops everywhere when the user answers or declines anywhere.
import { doNotDisturb } from "../availability.js";
import type { Client } from "../client.js";
import { directID } from "../message.js";
import { isSilenced } from "../notify.js";
import type { Call, FeedRow, Notify } from "../protocol.js";
import { tell, type Timer } from "../retry.js";
import { inboxOf } from "../state/inbox.js";

/** A call that rings for the user. */
export interface IncomingCall {
  /** The ID of the conversation. */
  conv: string;
  /** The call, as the conversation's row has it. */
  call: Call;
}

const settingsWithin = 3000; // ms

/** Returns whether a user has a seat in a call, on any device. */
export const isSeated = (call: Call, user: string): boolean => call.seats.some((seat) => seat.user === user);

/** Returns whether a conversation's call rings for a user at the server's time `now`, as far as its row can tell. */
export function ringsFor(row: FeedRow, user: string, now: number): boolean {
  const { call } = row;
  if (!call || now >= (call.ring_until ?? 0)) return false;
  const responded = isSeated(call, user) || !!call.declined?.includes(user);
  const unwanted = !!row.blocked || isSilenced(row, undefined, now);
  return !responded && !unwanted;
}

/** Applies the user's settings for all conversations. One that cannot be read lets the call ring: missing a call is worse than hearing one. */
async function mayDisturb(client: Client, row: FeedRow): Promise<boolean> {
  const briefly = { http: <T>(method: string, path: string) => client.http<T>(method, path, undefined, { timeout: settingsWithin }) };
  const [paused, groups] = await Promise.all([
    doNotDisturb(briefly).then(({ active }) => active, () => false),
    briefly.http<{ settings?: { notify?: Notify } }>("GET", "/v1/settings").then(({ settings }) => settings?.notify, () => undefined),
  ]);
  return !paused && !isSilenced(row, groups, client.now());
}

const keyOf = ({ conv, call }: IncomingCall) => `${conv} ${call.id}`;

/**
 * Calls `listener` with the calls that ring for the user, oldest first, whenever they change. Returns a function that stops it.
 *
 * A call rings until its deadline, or until the user answers or declines on any device. It does not ring if the user has blocked the caller,
 * has muted the conversation or turned its notifications off, or has do not disturb on.
 */
export function watchIncomingCalls(client: Client, listener: (calls: IncomingCall[]) => void): () => void {
  const inbox = inboxOf(client);
  const allowed = new Map<string, boolean>(); // by call; false while the settings are being read
  let reported = "";
  let deadline: Timer;
  let stopped = false;

  const isBlocked = (user: string) => !!inbox.row(directID(client.user, user))?.blocked; // only the direct conversation records a block
  const checkSettings = async (key: string, row: FeedRow) => {
    allowed.set(key, false);
    if (!(await mayDisturb(client, row)) || !allowed.has(key)) return;
    allowed.set(key, true);
    update();
  };
  const update = () => {
    if (stopped) return;
    const { status, rows } = inbox.getSnapshot();
    const now = client.now();
    // A cached or outdated row may show a call that has ended since.
    const current = status === "live" && client.state.phase === "online";
    const wanted = current ? rows.filter((row) => ringsFor(row, client.user, now) && !isBlocked(row.call!.caller)) : [];
    const candidates = wanted.map(({ conv, call }) => ({ conv, call: call! }));
    const keys = candidates.map(keyOf);
    for (const key of allowed.keys()) if (!keys.includes(key)) allowed.delete(key);
    for (const [i, key] of keys.entries()) if (!allowed.has(key)) void checkSettings(key, wanted[i]!);

    clearTimeout(deadline);
    if (candidates.length) deadline = setTimeout(update, Math.min(...candidates.map(({ call }) => call.ring_until!)) - now);

    const ringing = candidates.filter((one) => allowed.get(keyOf(one))).sort((a, b) => a.call.started - b.call.started);
    const digest = ringing.map(keyOf).join();
    if (digest === reported) return;
    reported = digest;
    tell(listener, ringing);
  };

  const stops = [inbox.subscribe(update), client.on("state", update)];
  update();
  return () => {
    stopped = true;
    clearTimeout(deadline);
    for (const stop of stops) stop();
  };
}
