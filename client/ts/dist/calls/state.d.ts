import type { ChatError } from "../errors.js";
import type { Call, FeedRow } from "../protocol.js";
import type { Status } from "./status.js";
/** Somebody who has a seat in a call. */
export interface Participant {
    /** The user ID. */
    user: string;
    /** Whether it is this client's user. */
    self: boolean;
    /** False while their media is connecting or interrupted. */
    connected: boolean;
    /** Whether their microphone is off. */
    muted: boolean;
    /** Whether they are speaking now. */
    speaking: boolean;
    /** Their camera, if it is on and the connection can carry it. Show it in a muted `video` element. */
    camera?: MediaStreamTrack;
}
/** A snapshot of a call that the user has joined. It never changes. */
export interface CallState {
    /** `preparing` lasts until the user has allowed the microphone. Nobody is rung before that. */
    phase: "preparing" | "connecting" | "connected" | "reconnecting" | "ended";
    /** The call, once the user has a seat in it. */
    call?: Call;
    /** The participants including the user, in the order of their seats. */
    participants: readonly Participant[];
    /** Who shares their screen. `track` is missing if the connection is too slow for it. */
    screen?: {
        user: string;
        track?: MediaStreamTrack;
    };
    /** Whether the user's microphone is off. */
    muted: boolean;
    /** Whether the user's camera is on. */
    camera: boolean;
    /** Whether the user shares their screen. */
    sharing: boolean;
    /** Whether other participants' video is paused because the connection is too slow. */
    videoPaused: boolean;
    /** Whether the browser refuses to play sound. Call `resumeAudio` in the handler of a click. */
    audioBlocked: boolean;
    /** Why the call has ended for this device, unless that was normal. Before the end, it is a problem that the call survives, such as a missing camera. */
    error?: ChatError;
}
/** Returns whether a conversation's row proves that a call is over. The row may also be older than the call, whose ID is a sequence number. */
export declare function isOver(id: number, row: FeedRow): boolean;
/** Returns which of the other participants' video reaches this device, and whether the SFU withholds any. */
export declare function videoOf({ seats, screen, video }: Status, ownSeat: number): {
    cameras: number[];
    screen: boolean;
    paused: boolean;
};
