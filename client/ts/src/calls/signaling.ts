// The HTTP routes of calls.
import type { Client } from "../client.js";
import type { ChatError } from "../errors.js";
import { newID } from "../ids.js";
import { partnerOf } from "../names.js";
import type { Call } from "../protocol.js";
import { pauseAfter } from "../retry.js";

/** A place in a call, which one device holds. */
export interface Seat {
  call: Call;
  seat: number;
  /** Distinguishes this use of the seat from earlier and later ones. */
  seat_id: string;
}

/** A client, or the session of the console's test call. */
type Caller = Pick<Client, "http" | "user">;

const responseWithin = 8000; // ms; long enough for the election of a leader, or for a server to take a call over
const retriesMax = 4;

const pathOf = (conv: string, action = "") => `/v1/conversations/${encodeURIComponent(conv)}/call${action}`;

/** Resolves after `ms`. */
export const pause = (ms: number): Promise<void> => new Promise((done) => setTimeout(done, ms));

/** Sends a command, and repeats it with the same key after temporary errors, for as long as it is `wanted`. */
async function command<T>(client: Caller, path: string, body: object, wanted = () => true): Promise<T> {
  const request = { key: newID(), timeout: responseWithin };
  for (let retries = 0; ; retries++) {
    try {
      return await client.http<T>("POST", path, body, request);
    } catch (error) {
      const { retry, retryAfter } = error as ChatError;
      // After a long wait, such as for the limit on starting calls, the call would ring when the user no longer expects it.
      if (!retry || retries === retriesMax || retryAfter > responseWithin) throw error;
      await pause(pauseAfter(error as ChatError, retries));
      if (!wanted()) throw error;
    }
  }
}

/** Starts a call or joins the active one. With `call`, it never starts one. */
export function takeSeat(client: Caller, conv: string, how: { call?: number; video?: boolean; take_over?: boolean }, wanted: () => boolean): Promise<Seat> {
  const to = partnerOf(conv, client.user) || undefined; // creates the direct conversation if nobody has written in it yet
  return command(client, pathOf(conv), { ...how, to }, wanted);
}

/** Frees a seat, unless a later join has taken it. */
export function leaveSeat(client: Caller, conv: string, { call, seat_id }: Seat): Promise<void> {
  return command(client, pathOf(conv, "/leave"), { call: call.id, seat_id });
}

/** Frees a seat from a page that is being closed. That page cannot wait for anything, not even for a token, so it uses the latest one. */
export function abandonSeat(client: Client, conv: string, { call, seat_id }: Seat): void {
  const request = { token: client.link.tokens.checked, key: newID(), body: { call: call.id, seat_id }, keepalive: true };
  client.nodes.http("POST", pathOf(conv, "/leave"), request).catch(() => {}); // the server also frees a silent seat
}

/** Declines a call, which stops ringing on all of the user's devices. It has no effect if the user has already answered on one of them. */
export function declineCall(client: Client, conv: string, call: number): Promise<void> {
  return command(client, pathOf(conv, "/leave"), { call });
}

/** Exchanges an offer for the answer of the call's host. It is not repeated, because every failure leads to a new offer. */
export function sendOffer(client: Caller, conv: string, { call, seat_id }: Seat, sdp: string): Promise<{ sdp: string; epoch: number }> {
  return client.http("POST", pathOf(conv, "/offer"), { call: call.id, seat_id, sdp }, { key: newID(), timeout: responseWithin });
}
