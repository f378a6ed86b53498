import { ChatError } from "./errors.js";
// The server's time is estimated from the last timestamp that a node reported and the time since then. The
// device's clock can be wrong by days, and the server rejects IDs with such timestamps.
let said = Date.now();
let at = performance.now();
/** Returns the server's current time in Unix milliseconds, or the device's time until a node has responded. */
export function serviceTime() {
    return Math.floor(said + performance.now() - at);
}
export function setServiceTime(ms) {
    if (ms > 0 && ms < 2 ** 48) {
        said = ms;
        at = performance.now();
    }
}
/** Corrects the estimate from the Date header of an HTTP response. Its one-second precision is enough to fix a wrong clock. */
export function heardDate(header) {
    const ms = Date.parse(header ?? "") + 500;
    if (Math.abs(ms - serviceTime()) > 2000)
        setServiceTime(ms);
}
let randomSource;
/**
 * Supplies random numbers on a platform without `crypto.getRandomValues`, such as React Native. Call it before creating a client.
 * The function must fill its argument from a cryptographically secure generator, as `getRandomValues` of expo-crypto does.
 */
export function setRandomSource(getRandomValues) {
    randomSource = getRandomValues;
}
export function randomHex(length) {
    const bytes = new Uint8Array(length);
    if (typeof globalThis.crypto?.getRandomValues === "function")
        crypto.getRandomValues(bytes);
    else if (randomSource)
        randomSource(bytes);
    else
        throw new ChatError("invalid", "crypto.getRandomValues is missing: call setRandomSource first");
    return hex(bytes);
}
const octets = Array.from({ length: 256 }, (_, b) => b.toString(16).padStart(2, "0"));
export function hex(bytes) {
    let out = "";
    for (const b of bytes)
        out += octets[b];
    return out;
}
let last = 0; // timestamp of the last ID, in milliseconds
let count = 0; // counter within that millisecond
/**
 * Generates a version 7 UUID to use as a message ID. Successive IDs increase, because the 12 bits after the timestamp are
 * a counter. Unlike `crypto.randomUUID`, it also works on pages without HTTPS.
 */
export function newID() {
    const now = serviceTime();
    if (now > last || last - now > 43_200_000) {
        // The second condition means that the last ID used the time of a node with a wrong clock.
        last = now;
        count = parseInt(randomHex(1), 16); // start low, to leave room for the counter to grow
    }
    else if (++count > 0xfff) {
        last++;
        count = 0;
    }
    return uuid(last.toString(16).padStart(12, "0") + (0x7000 | count).toString(16) + randomHex(8));
}
/** Generates a version 4 UUID. It has no timestamp, so the server accepts it even if a clock is wrong. */
export function timelessID() {
    const h = randomHex(16);
    return uuid(h.slice(0, 12) + "4" + h.slice(13));
}
function uuid(h) {
    const variant = ((parseInt(h[16], 16) & 3) | 8).toString(16);
    return `${h.slice(0, 8)}-${h.slice(8, 12)}-${h.slice(12, 16)}-${variant}${h.slice(17, 20)}-${h.slice(20, 32)}`;
}
/**
 * Returns whether the cluster ID `now` differs from the stored ID `kept`, which means that the server was restored from a
 * backup. Pass undefined if no ID was stored. Nodes of version 0.2.0 report no ID, which is stored as ""; in that case a
 * restored cluster is recognized by the suffix "-r".
 */
export const isOtherCluster = (kept, now) => kept !== undefined && kept !== now && (!!kept || now.endsWith("-r"));
