import type { Caller, Profile } from "../people.js";
import type { Storage } from "../storage.js";
import { Observable } from "./observable.js";
/** Returns the profiles of up to 100 users in one request. */
export declare function profiles(caller: Caller, users: string[]): Promise<Profile[]>;
/** A profile without its user ID. */
export type KnownProfile = Omit<Profile, "user" | "unknown">;
/** Where profiles come from and where they are kept. */
export interface ProfileSource {
    caller: Caller;
    storage?: Pick<Storage, "list" | "set" | "delete">;
    /** Called when a profile is added or replaced, or with undefined when it is dropped. */
    taken?(user: string, profile: KnownProfile | undefined): void;
}
/** Fetches profiles in batches as they are needed, and keeps them up to date. */
export declare class Profiles extends Observable {
    #private;
    /** Grows with every change. */
    version: number;
    constructor(source: ProfileSource);
    /** Adds the stored profiles. */
    load(): Promise<void>;
    /** Returns a profile as far as it is known, and requests it if that is due. */
    need(user: string): KnownProfile | undefined;
    /** Returns a profile as far as it is known, and requests nothing. */
    profile(user: string): KnownProfile | undefined;
    /** Returns whether no one has signed in with this ID yet. */
    unknown(user: string): boolean;
    /** Like `unknown`, but requests nothing. */
    reportedUnknown(user: string): boolean;
    /** Returns all users whose profile is known. */
    known(): string[];
    /** Requests a profile again soon. */
    doubt(user: string): void;
    /** Requests the profiles that are due. profile-refresh.ts decides when. */
    refresh(): void;
    /** Replaces a profile, for example after the user has changed their own. */
    set(user: string, profile: KnownProfile): void;
    /** Notifies the listeners. */
    redraw(): void;
}
