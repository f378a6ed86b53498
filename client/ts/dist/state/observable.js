import { tell } from "../retry.js";
/** An object that notifies listeners of its changes. */
export class Observable {
    #listeners = new Set();
    /** Adds a listener, and returns a function that removes it. */
    listen(listener) {
        this.#listeners.add(listener);
        return () => void this.#listeners.delete(listener);
    }
    /** Calls all listeners. */
    changed() {
        for (const listener of [...this.#listeners])
            tell(listener);
    }
}
