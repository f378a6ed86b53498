/** Something that a restricted token can allow. See docs/guides/authentication.md. */
export type Permission = "read" | "send" | "manage" | "direct" | "profile" | "push" | "email";
/** The options of `Backend.token`. */
export interface TokenOptions {
    /** The token's lifetime in seconds. The default is one hour. */
    ttl?: number;
    /** Restricts the token to these permissions. An empty list allows nothing. By default, the token is unrestricted. */
    can?: Permission[];
    /** Limits the token to the user's own conversations and their members, as for a guest. */
    confined?: boolean;
    /** Binds the token to one device ID. */
    device?: string;
}
/** Signs JSON Web Tokens with the cluster's auth secret. */
export declare class Signer {
    #private;
    private readonly audience;
    constructor(secret: string, audience: string | undefined);
    sign(user: string, { ttl, can, confined, device, ...unknown }: TokenOptions, scope?: string): Promise<string>;
}
