import { tell } from "../retry.js";

/** An object that notifies listeners of its changes. */
export class Observable {
  readonly #listeners = new Set<() => void>();

  /** Adds a listener, and returns a function that removes it. */
  listen(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Calls all listeners. */
  changed(): void {
    for (const listener of [...this.#listeners]) tell(listener);
  }
}
