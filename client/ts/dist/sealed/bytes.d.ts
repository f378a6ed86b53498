import { ChatError, type Code } from "../errors.js";
export type Bytes = Uint8Array<ArrayBuffer>;
/** Thrown by all parsers for invalid input. */
export declare class Malformed extends Error {
}
export declare function need(holds: unknown): asserts holds;
/** Returns the parser's result, or undefined if the input is malformed. */
export declare function parsed<T>(parse: () => T): T | undefined;
/**
 * A permanent error from the encryption module, which a retry would not fix. For the codes `no_keys` and `denied`, `users`
 * lists the users concerned.
 */
export declare class Refusal extends ChatError {
    /** The users that the error refers to, if any. */
    readonly users: string[];
    constructor(code: Code, message: string, 
    /** The users that the error refers to, if any. */
    users?: string[]);
    /** Always false. */
    get retry(): boolean;
}
export declare const utf8: (text: string) => Bytes;
export declare function fromUTF8(bytes: Bytes): string;
export declare const random: (length: number) => Bytes;
export declare const zeros: (length: number) => Bytes;
export declare const allZero: (bytes: Bytes) => boolean;
/**
 * A byte array, one byte, a string of bytes such as ASCII text, or a list of these. Only `join` copies the data, which
 * speeds up decrypting a page.
 */
export type Parts = Bytes | number | string | Parts[];
export declare function join(...parts: Parts[]): Bytes;
export declare function u8(n: number): Parts;
export declare const u32: (n: number) => Parts;
export declare const u64: (n: number) => Parts;
export declare const str8: (text?: string) => Parts;
export declare const str32: (text?: string) => Parts;
/** Encodes a list with a one-byte count prefix. */
export declare const list8: (items: Parts[]) => Parts;
export declare class Reader {
    private readonly bytes;
    private at;
    constructor(bytes: Bytes);
    get rest(): Bytes;
    take(length: number): Bytes;
    /** Reads bytes as a base64url string, which can be compared and used as a Map key. */
    name(length: number): string;
    u8(): number;
    u32(): number;
    /** Loses precision from 2^53, but such a value is still larger than any valid seq or size. */
    u64(): number;
    str8(): string;
    str32(): string;
    list<T>(item: () => T, count?: number): T[];
    end(): void;
    private skip;
    private text;
    private number;
}
/** Encodes bytes with an alphabet of 2^width digits, most significant bit first. The last digit is padded with zero bits. */
export declare function toDigits(bytes: Bytes, alphabet: string, width: number): string;
export declare const encode: (bytes: Bytes) => string;
/** Decodes canonical base64url. It rejects padding, white space and non-zero trailing bits. */
export declare function decode(text: string): Bytes;
export declare function fromHex(digits: string): Bytes;
export declare const isUserID: (user: string) => boolean;
