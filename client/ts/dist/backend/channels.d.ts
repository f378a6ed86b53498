import type { Requester } from "./request.js";
/** Manages the channel directory. Use it as `backend.channels`. */
export declare class Channels {
    private readonly api;
    constructor(api: Requester);
    /** Decides whether new accounts are added to a channel of the channel directory. */
    setDefault(conv: string, isDefault: boolean): Promise<void>;
    /** Makes a channel public and lists it in the channel directory, or makes it private. Every user can read the whole history of a public channel. */
    setListed(conv: string, listed: boolean): Promise<void>;
}
