import type { Client } from "../client.js";
import type { Call } from "../protocol.js";
/** A place in a call, which one device holds. */
export interface Seat {
    call: Call;
    seat: number;
    /** Distinguishes this use of the seat from earlier and later ones. */
    seat_id: string;
}
/** A client, or the session of the console's test call. */
type Caller = Pick<Client, "http" | "user">;
/** Resolves after `ms`. */
export declare const pause: (ms: number) => Promise<void>;
/** Starts a call or joins the active one. With `call`, it never starts one. */
export declare function takeSeat(client: Caller, conv: string, how: {
    call?: number;
    video?: boolean;
    take_over?: boolean;
}, wanted: () => boolean): Promise<Seat>;
/** Frees a seat, unless a later join has taken it. */
export declare function leaveSeat(client: Caller, conv: string, { call, seat_id }: Seat): Promise<void>;
/** Frees a seat from a page that is being closed. That page cannot wait for anything, not even for a token, so it uses the latest one. */
export declare function abandonSeat(client: Client, conv: string, { call, seat_id }: Seat): void;
/** Declines a call, which stops ringing on all of the user's devices. It has no effect if the user has already answered on one of them. */
export declare function declineCall(client: Client, conv: string, call: number): Promise<void>;
/** Exchanges an offer for the answer of the call's host. It is not repeated, because every failure leads to a new offer. */
export declare function sendOffer(client: Caller, conv: string, { call, seat_id }: Seat, sdp: string): Promise<{
    sdp: string;
    epoch: number;
}>;
export {};
