/** Reuses an access token until shortly before it expires. */
export declare class Tokens {
    private readonly source;
    /** When the current token is due for renewal, in Unix milliseconds. A token without a readable expiry is never reused. */
    due: number;
    private token;
    constructor(source: (refused: boolean) => string | Promise<string>);
    /** Returns a token. `refused` is true if the server rejected the previous one. */
    get(refused: boolean): Promise<string>;
}
