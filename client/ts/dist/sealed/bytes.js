// Binary encoding in the notation of docs/internals/formats.md. Each value has one canonical encoding, and the
// parsers reject all others.
import { ChatError } from "../errors.js";
/** Thrown by all parsers for invalid input. */
export class Malformed extends Error {
}
export function need(holds) {
    if (!holds)
        throw new Malformed();
}
/** Returns the parser's result, or undefined if the input is malformed. */
export function parsed(parse) {
    try {
        return parse();
    }
    catch (error) {
        if (error instanceof Malformed)
            return undefined;
        throw error;
    }
}
/**
 * A permanent error from the encryption module, which a retry would not fix. For the codes `no_keys` and `denied`, `users`
 * lists the users concerned.
 */
export class Refusal extends ChatError {
    users;
    constructor(code, message, 
    /** The users that the error refers to, if any. */
    users = []) {
        super(code, message);
        this.users = users;
    }
    /** Always false. */
    get retry() {
        return false;
    }
}
const encoder = new TextEncoder();
let decoder; // created on first use, so that the module loads in React Native, which may lack it
export const utf8 = (text) => encoder.encode(text);
export function fromUTF8(bytes) {
    decoder ??= new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
    try {
        return decoder.decode(bytes);
    }
    catch {
        throw new Malformed();
    }
}
export const random = (length) => crypto.getRandomValues(new Uint8Array(length));
export const zeros = (length) => new Uint8Array(length);
export const allZero = (bytes) => bytes.every((byte) => byte === 0);
function put(parts, out, at) {
    if (typeof parts === "number") {
        if (out)
            out[at] = parts;
        return at + 1;
    }
    if (typeof parts === "string")
        for (let i = 0; out && i < parts.length; i++)
            out[at + i] = parts.charCodeAt(i);
    else if (!Array.isArray(parts))
        out?.set(parts, at);
    else
        return parts.reduce((end, part) => put(part, out, end), at);
    return at + parts.length;
}
export function join(...parts) {
    const out = new Uint8Array(put(parts, undefined, 0));
    put(parts, out, 0);
    return out;
}
export function u8(n) {
    if (n > 255)
        throw new RangeError("the value does not fit in one byte (maximum: 255)");
    return n;
}
export const u32 = (n) => [n >>> 24, n >>> 16, n >>> 8, n];
export const u64 = (n) => [u32(Math.floor(n / 2 ** 32)), u32(n)];
function withLength(length, text) {
    const bytes = /^[ -~]*$/.test(text) ? text : utf8(text);
    return [length(bytes.length), bytes];
}
export const str8 = (text = "") => withLength(u8, text);
export const str32 = (text = "") => withLength(u32, text);
/** Encodes a list with a one-byte count prefix. */
export const list8 = (items) => [u8(items.length), items];
export class Reader {
    bytes;
    at = 0;
    constructor(bytes) {
        this.bytes = bytes;
    }
    get rest() {
        return this.bytes.subarray(this.at);
    }
    take(length) {
        return this.bytes.subarray(this.skip(length), this.at);
    }
    /** Reads bytes as a base64url string, which can be compared and used as a Map key. */
    name(length) {
        return encode(this.take(length));
    }
    u8() {
        return this.number(1);
    }
    u32() {
        return this.number(4);
    }
    /** Loses precision from 2^53, but such a value is still larger than any valid seq or size. */
    u64() {
        return this.number(8);
    }
    str8() {
        return this.text(this.u8());
    }
    str32() {
        return this.text(this.u32());
    }
    list(item, count = this.u8()) {
        const items = [];
        while (items.length < count)
            items.push(item());
        return items;
    }
    end() {
        need(this.at === this.bytes.length);
    }
    skip(length) {
        need(this.at + length <= this.bytes.length);
        return (this.at += length) - length;
    }
    text(length) {
        return length ? fromUTF8(this.take(length)) : "";
    }
    number(length) {
        let n = 0;
        for (let at = this.skip(length); at < this.at; at++)
            n = n * 256 + this.bytes[at];
        return n;
    }
}
/** Encodes bytes with an alphabet of 2^width digits, most significant bit first. The last digit is padded with zero bits. */
export function toDigits(bytes, alphabet, width) {
    const mask = alphabet.length - 1;
    let out = "";
    let held = 0;
    let bits = 0;
    for (let i = 0; i < bytes.length; i++) {
        held = (held << 8) | bytes[i];
        for (bits += 8; bits >= width; bits -= width)
            out += alphabet[(held >> (bits - width)) & mask];
    }
    return bits ? out + alphabet[(held << (width - bits)) & mask] : out;
}
const base64 = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
export const encode = (bytes) => toDigits(bytes, base64, 6);
/** Decodes canonical base64url. It rejects padding, white space and non-zero trailing bits. */
export function decode(text) {
    need(/^[\w-]*$/.test(text) && text.length % 4 !== 1);
    const spareBits = (text.length * 6) % 8;
    need((base64.indexOf(text.slice(-1)) & ((1 << spareBits) - 1)) === 0);
    return Uint8Array.fromBase64?.(text, { alphabet: "base64url" }) ?? join(atob(text.replaceAll("-", "+").replaceAll("_", "/")));
}
export function fromHex(digits) {
    const out = new Uint8Array(digits.length / 2);
    for (let i = 0; i < out.length; i++)
        out[i] = parseInt(digits.slice(2 * i, 2 * i + 2), 16);
    return out;
}
export const isUserID = (user) => /^[!-}]{1,120}$/.test(user) && !/[,/\\"%?#]/.test(user);
