/** Reuses an access token until shortly before it expires, and rejects the tokens of any user but the first. */
export declare class Tokens {
    private readonly source;
    private user;
    /** When the current token is due for renewal, in Unix milliseconds. A token without a readable expiry is never reused. */
    due: number;
    /** The latest token that is known to be the user's. */
    checked: string;
    private token;
    constructor(source: (refused: boolean) => string | Promise<string>, user: string);
    /** Throws unless `owner`, the user of `token`, is the client's user. */
    check(token: string, owner: string): void;
    /** Returns a token. `refused` is true if the server rejected the previous one. */
    get(refused: boolean): Promise<string>;
}
