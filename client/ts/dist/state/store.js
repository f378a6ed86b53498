import { Observable } from "./observable.js";
/**
 * Holds the immutable snapshot of a store, and runs the store while it has subscribers. `run` starts the store, and returns the functions
 * that stop it.
 */
export class Store {
    idle;
    run;
    #changes = new Observable();
    #snapshot;
    #subscribers = 0;
    #stops;
    constructor(idle, run) {
        this.idle = idle;
        this.run = run;
        this.#snapshot = idle;
    }
    get snapshot() {
        return this.#snapshot;
    }
    get running() {
        return !!this.#stops;
    }
    subscribe(listener) {
        let remove = this.#changes.listen(() => listener()); // the same function may subscribe twice
        this.#subscribers++;
        if (!this.#stops) {
            this.#stops = [];
            this.#stops = this.run();
        }
        return () => {
            if (!remove)
                return;
            remove();
            remove = undefined;
            this.#subscribers--;
            queueMicrotask(() => this.#subscribers || this.#stop()); // React unsubscribes and subscribes again in one step
        };
    }
    /** Replaces the snapshot and notifies the subscribers, unless the store has stopped. */
    publish(snapshot) {
        if (!this.#stops || snapshot === this.#snapshot)
            return;
        this.#snapshot = snapshot;
        this.#changes.changed();
    }
    #stop() {
        const stops = this.#stops ?? [];
        this.#stops = undefined;
        this.#snapshot = this.idle;
        for (const stop of stops)
            stop();
    }
}
/** Returns a function that creates one object for each client, on first use. */
export function perClient(create) {
    const all = new WeakMap();
    return (client) => {
        if (!all.has(client))
            all.set(client, create(client));
        return all.get(client);
    };
}
/** Returns `old` if `next` has the same elements, so that unchanged lists keep their identity. */
export function reuse(old, next) {
    return old?.length === next.length && next.every((element, i) => element === old[i]) ? old : next;
}
/** Calls `listener` whenever the client has connected and knows its user and cluster. Returns a function that removes it. */
export function onConnected(client, listener) {
    let removed = false;
    const off = client.on("state", ({ phase }) => phase === "online" && queueMicrotask(() => removed || listener()));
    return () => {
        removed = true;
        off();
    };
}
