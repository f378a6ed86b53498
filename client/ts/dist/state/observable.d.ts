/** An object that notifies listeners of its changes. */
export declare class Observable {
    #private;
    /** Adds a listener, and returns a function that removes it. */
    listen(listener: () => void): () => void;
    /** Calls all listeners. */
    changed(): void;
}
