import { ChatError } from "./errors.js";
/** An HTTP request with a binary body. */
export interface Transfer {
    method: string;
    headers: Record<string, string>;
    body?: ArrayBuffer | undefined;
    signal?: AbortSignal | undefined;
    /** Called with the number of body bytes sent so far. */
    progress?: ((sent: number) => void) | undefined;
}
/** Returns a signal that aborts when `outer` aborts, or when `alive` has not been called for `silenceMax` ms. */
export declare function watchdog(outer?: AbortSignal): {
    signal: AbortSignal;
    alive(): void;
    stop(): void;
};
export declare const canceled: (cause?: unknown) => ChatError;
/** Waits for `work`, but rejects after `silenceMax` ms or when `signal` aborts. */
export declare function bounded<T>(work: T | Promise<T>, what: string, signal?: AbortSignal): Promise<T>;
/** Returns whether a response can be read piece by piece. In React Native it cannot. */
export declare const canStream: () => boolean;
/** Sends one request and returns the response if it succeeded. An error has a `cause` if it did not come from a node. */
export declare function transfer(url: string, request: Transfer): Promise<Response>;
/** Waits for `ms`, or until the device comes back online or the caller aborts. */
export declare function pause(ms: number, signal?: AbortSignal): Promise<void>;
