import type { Client } from "../client.js";
import { Observable } from "./observable.js";

/**
 * Holds the immutable snapshot of a store, and runs the store while it has subscribers. `run` starts the store, and returns the functions
 * that stop it.
 */
export class Store<T> {
  readonly #changes = new Observable();
  #snapshot: T;
  #subscribers = 0;
  #stops: (() => void)[] | undefined;

  constructor(
    private readonly idle: T,
    private readonly run: () => (() => void)[],
  ) {
    this.#snapshot = idle;
  }

  get snapshot(): T {
    return this.#snapshot;
  }

  get running(): boolean {
    return !!this.#stops;
  }

  subscribe(listener: () => void): () => void {
    let remove: (() => void) | undefined = this.#changes.listen(() => listener()); // the same function may subscribe twice
    this.#subscribers++;
    if (!this.#stops) {
      this.#stops = [];
      this.#stops = this.run();
    }
    return () => {
      if (!remove) return;
      remove();
      remove = undefined;
      this.#subscribers--;
      queueMicrotask(() => this.#subscribers || this.#stop()); // React unsubscribes and subscribes again in one step
    };
  }

  /** Replaces the snapshot and notifies the subscribers, unless the store has stopped. */
  publish(snapshot: T): void {
    if (!this.#stops || snapshot === this.#snapshot) return;
    this.#snapshot = snapshot;
    this.#changes.changed();
  }

  #stop(): void {
    const stops = this.#stops ?? [];
    this.#stops = undefined;
    this.#snapshot = this.idle;
    for (const stop of stops) stop();
  }
}

/** Returns a function that creates one object for each client, on first use. */
export function perClient<T>(create: (client: Client) => T): (client: Client) => T {
  const all = new WeakMap<Client, T>();
  return (client) => {
    if (!all.has(client)) all.set(client, create(client));
    return all.get(client)!;
  };
}

/** Returns `old` if `next` has the same elements, so that unchanged lists keep their identity. */
export function reuse<T>(old: readonly T[] | undefined, next: readonly T[]): readonly T[] {
  return old?.length === next.length && next.every((element, i) => element === old[i]) ? old : next;
}

/** Calls `listener` whenever the client has connected and knows its user and cluster. Returns a function that removes it. */
export function onConnected(client: Client, listener: () => void): () => void {
  let removed = false;
  const off = client.on("state", ({ phase }) => phase === "online" && queueMicrotask(() => removed || listener()));
  return () => {
    removed = true;
    off();
  };
}
