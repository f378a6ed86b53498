import type { Client } from "../client.js";
/**
 * Holds the immutable snapshot of a store, and runs the store while it has subscribers. `run` starts the store, and returns the functions
 * that stop it.
 */
export declare class Store<T> {
    #private;
    private readonly idle;
    private readonly run;
    constructor(idle: T, run: () => (() => void)[]);
    get snapshot(): T;
    get running(): boolean;
    subscribe(listener: () => void): () => void;
    /** Replaces the snapshot and notifies the subscribers, unless the store has stopped. */
    publish(snapshot: T): void;
}
/** Returns a function that creates one object for each client, on first use. */
export declare function perClient<T>(create: (client: Client) => T): (client: Client) => T;
/** Returns `old` if `next` has the same elements, so that unchanged lists keep their identity. */
export declare function reuse<T>(old: readonly T[] | undefined, next: readonly T[]): readonly T[];
/** Calls `listener` whenever the client has connected and knows its user and cluster. Returns a function that removes it. */
export declare function onConnected(client: Client, listener: () => void): () => void;
