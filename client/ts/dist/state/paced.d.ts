/** Collects items. `flush` passes them on at once. */
export interface Paced<T> {
    add(items: T[]): void;
    flush(): void;
}
/** Passes items to `take` in batches: the first ones at once, and later ones after `pause` milliseconds. A pause of 0 turns batching off. */
export declare function paced<T>(take: (batch: T[]) => void, pause: () => number): Paced<T>;
/** Returns a function that passes the result of `read` to `take`, unless the result of a later call has arrived first. */
export declare function newestOf<T, A = void>(read: (argument: A) => Promise<T>, take: (result: T) => void): (argument: A) => Promise<void>;
