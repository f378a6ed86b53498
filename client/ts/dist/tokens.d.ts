import { Observable } from "./state/observable.js";
/**
 * Reuses an access token until shortly before it expires, and rejects the tokens of any user but the first. It notifies its listeners when
 * `checked` or `signedOut` changes.
 */
export declare class Tokens extends Observable {
    private readonly source;
    private user;
    /** When the current token is due for renewal, in Unix milliseconds. A token without a readable expiry is never reused. */
    due: number;
    /** The latest token that is known to be the user's. */
    checked: string;
    private token;
    private denied;
    private foreign;
    constructor(source: (refused: boolean) => string | Promise<string>, user: string);
    /** Whether the user has signed out of the application. An outage of the token source or an expired token does not count. */
    get signedOut(): boolean;
    /** Records whether the application denies that the user is signed in. The source's next token overrules it. */
    setDenied(denied: boolean): void;
    /** Throws unless `owner`, the user of `token`, is the client's user. */
    check(token: string, owner: string): void;
    /** Returns a token. `refused` is true if the server rejected the previous one. */
    get(refused: boolean): Promise<string>;
}
/** Returns the scope claim of a token, or "" if it has none. The server decides what a token allows; use this only to hide what it would reject. */
export declare const scopeOf: (token: string) => string;
/** Whether a token works with only one device ID. A session's token works with any, so that browser tabs can share it. */
export declare function isBoundToDevice(token: string): boolean;
/** Returns the claims of a token without verifying it. */
export declare function claimsOf(token: string): {
    exp?: number;
    iss?: unknown;
    sub?: unknown;
    scope?: string;
    chatnode_can?: unknown;
    [claim: string]: unknown;
};
