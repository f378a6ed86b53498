import { type Caller, type FoundPeople } from "../people.js";
/** The users whom a device knows. */
export interface KnownPeople {
    known(): string[];
    label(user: string): string;
    handle(user: string): string;
    disabled(user: string): boolean;
    /** Returns whether no one has signed in with this ID yet. */
    unknown(user: string): boolean;
    /** Requests a profile again soon. */
    doubt?(user: string): void;
}
/** Returns a function that tells whether a text contains every word that was typed. */
export declare function matcherOf(typed: string): (text: string) => boolean;
/** Returns the users whose name or ID matches a text. */
export declare function matchingPeople(people: KnownPeople, users: string[], text: string): string[];
/** Returns the first known users who match a text. */
export declare function knownAs(people: KnownPeople, text: string, without: string[]): string[];
/** Asks the server after a pause in typing, and returns a function that cancels it. `conv` limits it to members. A failure finds nobody. */
export declare function lookUpPeople(caller: Caller, text: string, conv: string | undefined, take: (found: FoundPeople["people"]) => void): () => void;
/** Appends the server's results, so that the users who were offered at once keep their positions. */
export declare const merged: (known: string[], found: string[], without: string[]) => string[];
/**
 * Returns the users to offer in a picker, best first. The text itself comes last, as the ID of a user who cannot be looked up. The handle of
 * a user group is offered only if the server has found a user with that ID.
 */
export declare function candidates(people: KnownPeople, text: string, remote: string[], excluded: string[], groups?: ReadonlyMap<string, unknown>): string[];
