import { Reader, type Bytes } from "./bytes.js";
import { type Card, type Device } from "./device.js";
import { type Place } from "./secret.js";
/** The format version, which is the first byte of every statement and encrypted message. */
export declare const form = 1;
/** The state of a log without statements. */
export declare const noState: string;
/** The reason why a statement or message is invalid. */
export type Fault = "malformed" | "before" | "role" | "device" | "signature" | "card" | "full" | "older" | "differs" | "old_key" | "repeat";
export interface Statement<Body> extends Place {
    device: string;
    signature: Bytes;
    /** The signed bytes. Their hash is the log's next state. */
    say: Bytes;
    body: Body;
}
export declare function signStatement(at: Place, device: Device, body: Bytes): Promise<string>;
export declare function readStatement<Body>(conv: string, sender: string, text: string, readBody: (r: Reader) => Body): Statement<Body>;
export declare const kinds: readonly ["begin", "change", "renew", "anew", "deny"];
export interface UserBody {
    kind: (typeof kinds)[number];
    cards: Card[];
    gone: string[];
    /** The user's new key, if the statement rotates it. */
    key?: {
        public: Bytes;
        links: Bytes[];
    } | undefined;
}
export declare function userBodyBytes({ kind, cards, gone, key }: UserBody): Bytes;
export declare function readUserBody(r: Reader): UserBody;
export declare const roleNames: readonly ["none", "reader", "writer", "admin", "owner"];
export declare const [none, writer, admin, owner]: [number, number, number, number];
export declare const [fromJoin, allHistory]: [number, number];
export declare const membersMax = 500;
/**
 * One member's role and pinned key log state in a statement. An item with the role `none` removes the member and has no
 * state.
 */
export interface Item {
    user: string;
    role: number;
    number: number;
    state: string;
}
export interface ConvBody {
    check: string;
    policy: number;
    /** The new title; empty keeps the current one. */
    title: string;
    items: Item[];
    links: {
        key: number;
        link: Bytes;
    }[];
}
export declare function convBodyBytes({ check, policy, title, items, links }: ConvBody): Bytes;
export declare function readConvBody(r: Reader): ConvBody;
