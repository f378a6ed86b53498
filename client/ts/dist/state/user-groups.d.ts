import type { Client } from "../client.js";
import { type UserGroup } from "../user-groups.js";
import { Observable } from "./observable.js";
/** Returns the user groups that a client knows. */
export declare const userGroupsOf: (client: Client) => UserGroups;
/** The workspace's user groups. The server announces no changes, so the code that uses them calls `refresh`. They are cached for offline use. */
export declare class UserGroups extends Observable {
    #private;
    private readonly client;
    /** The user groups by handle. It is the same object until one of them changes. */
    all: ReadonlyMap<string, UserGroup>;
    constructor(client: Client);
    /** Reads the list again if it is older than `maxAge` milliseconds. It never rejects: after a failure, the old list stays. */
    refresh(maxAge?: number): Promise<unknown>;
    /** Returns whether a value of `Message.mentions` includes the user, directly or through a user group. */
    includeMe(mentions?: readonly string[]): boolean;
    /**
     * Returns whether an ID is the handle of a user group. A mention does not tell, so profiles also get requested for handles. A user with
     * the same ID is recognized by their name.
     */
    isHandle(id: string, name?: string): boolean;
}
