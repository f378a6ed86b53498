import type { Client } from "../client.js";
import type { PresenceState } from "../presence.js";
import { Profiles, type KnownProfile } from "./profiles.js";
/** A user's profile and presence. The object is replaced whenever either changes. */
export interface PersonState extends KnownProfile {
    /** The user's ID. */
    user: string;
    /** The display name, or the user's ID if there is none or it is not known yet. */
    name: string;
    /** The presence. It is `unknown` unless the user is tracked with `presence`. */
    presence: PresenceState;
    /** @internal No one has signed in with this ID. It may be the handle of a deleted user group. */
    unknown?: boolean;
}
/** Returns the people store of a client. Every call returns the same object. */
export declare const peopleOf: (client: Client) => People;
/** The profiles and presence of the users that an application displays. It fetches profiles in batches. Get it from {@link peopleOf}. */
export declare class People {
    #private;
    private readonly client;
    /** @internal */
    readonly profiles: Profiles;
    constructor(client: Client);
    /** Returns the tracked users by ID. The result is the same object until one of them changes. */
    readonly getSnapshot: () => ReadonlyMap<string, PersonState>;
    /** Calls `listener` after every change, and returns a function that removes it. The store sends requests only while it has listeners. */
    readonly subscribe: (listener: () => void) => (() => void);
    /**
     * Includes a user in the snapshots until the returned function is called. With `presence`, the store also watches the user's presence: as
     * a member of `conv`, or otherwise as a partner in a direct conversation. That replaces the list of `Client.watch` for the same `conv`.
     */
    track(user: string, { presence, conv }?: {
        conv?: string | undefined;
        presence?: boolean | undefined;
    }): () => void;
}
