import type { Client } from "../client.js";
import { type DeviceChoice, type DeviceKind } from "./capture.js";
import { type CallState } from "./state.js";
/** The options of {@link joinCall}. */
export interface JoinOptions {
    /** The ID of the call to join. If that call has ended, no new one is started. Set it to answer. */
    call?: number;
    /** Turns the camera on. If that fails, the user joins without it. */
    video?: boolean;
    /** Joins with the microphone muted. */
    muted?: boolean;
    /** Moves the user's seat from another device to this one. Otherwise that case fails with the reason `call_answered_elsewhere`. */
    takeOver?: boolean;
    /** The devices to use. */
    devices?: DeviceChoice;
}
/**
 * Starts a call in a conversation, or joins the one that is in progress. It returns immediately, asks for the microphone, and reports its
 * progress and any failure through its state. The other participants' audio plays by itself.
 *
 * @example
 * ```ts
 * const call = joinCall(chat, "tea");
 * call.subscribe(() => console.log(call.getSnapshot().phase));
 * hangUpButton.onclick = () => call.leave();
 * ```
 */
export declare const joinCall: (client: Client, conv: string, options?: JoinOptions) => JoinedCall;
/** This device's part in a call. It reconnects after any failure, and leaves when the page or the client is closed. */
export declare class JoinedCall {
    #private;
    private readonly client;
    /** The ID of the conversation. */
    readonly conv: string;
    /** @internal Use {@link joinCall}. */
    constructor(client: Client, 
    /** The ID of the conversation. */
    conv: string, options: JoinOptions);
    /** Returns the current state. The result is the same object until the call changes. */
    readonly getSnapshot: () => CallState;
    /** Calls `listener` after every change, and returns a function that removes it. */
    readonly subscribe: (listener: () => void) => (() => void);
    /** Turns the microphone off or on. Turning it on also retries a microphone that has failed. */
    setMuted(muted: boolean): void;
    /** Turns the camera on or off. A failure becomes the state's `error`. */
    setCamera(on: boolean): Promise<void>;
    /** Starts or stops sharing a screen, which replaces anybody else's. Browsers allow the start only in the handler of a click. */
    setSharing(on: boolean): Promise<void>;
    /** Switches to another device. An empty ID selects the system's default. */
    setDevice(kind: DeviceKind, id: string): Promise<void>;
    /** Starts the sound after `audioBlocked`. */
    resumeAudio(): void;
    /** Releases the devices at once, and resolves when the server has been told or could not be reached. */
    leave(): Promise<void>;
}
