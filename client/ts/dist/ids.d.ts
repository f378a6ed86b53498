/** Returns the server's current time in Unix milliseconds, or the device's time until a node has responded. */
export declare function serviceTime(): number;
export declare function setServiceTime(ms: number): void;
/** Corrects the estimate from the Date header of an HTTP response. Its one-second precision is enough to fix a wrong clock. */
export declare function heardDate(header: string | null): void;
/**
 * Supplies random numbers on a platform without `crypto.getRandomValues`, such as React Native. Call it before creating a client.
 * The function must fill its argument from a cryptographically secure generator, as `getRandomValues` of expo-crypto does.
 */
export declare function setRandomSource(getRandomValues: (bytes: Uint8Array<ArrayBuffer>) => unknown): void;
export declare function randomHex(length: number): string;
export declare function hex(bytes: Uint8Array): string;
/**
 * Generates a version 7 UUID to use as a message ID. Successive IDs increase, because the 12 bits after the timestamp are
 * a counter. Unlike `crypto.randomUUID`, it also works on pages without HTTPS.
 */
export declare function newID(): string;
/** Generates a version 4 UUID. It has no timestamp, so the server accepts it even if a clock is wrong. */
export declare function timelessID(): string;
/**
 * Returns whether the cluster ID `now` differs from the stored ID `kept`, which means that the server was restored from a
 * backup. Pass undefined if no ID was stored. Nodes of version 0.2.0 report no ID, which is stored as ""; in that case a
 * restored cluster is recognized by the suffix "-r".
 */
export declare const isOtherCluster: (kept: string | undefined, now: string) => boolean;
