import type { Client } from "../client.js";
import type { ChatError } from "../errors.js";
import type { Found } from "../protocol.js";
import { type Person, type Place, type Resolved } from "./displayed-names.js";
/** The milliseconds between a keystroke and the search. */
export declare const searchPause = 200;
/** The hits so far. `unknown` and `ambiguous` explain why a name in the query found nothing. */
export type Results = Found & Omit<Resolved, "text"> & {
    failure?: ChatError;
};
/** Where to search, and what the names in a query may refer to. */
export interface SearchScope {
    conv?: string;
    /** Searches these encrypted conversations on the device. */
    encrypted?: string[];
    /** Adds the public channels that the user has not joined. */
    public?: boolean;
    /** The language of the user interface. */
    language?: string;
    people(): Person[];
    places: Place[];
    /** Returns the public channel that the query names, if the user has not joined it. */
    unjoined?(text: string): Promise<string | undefined>;
}
/** Returns whether enough is typed to search: two letters, or one character that is a word. */
export declare const isQuery: (text: string) => boolean;
/** Reads one page of the messages that match a query by the beginnings of their words. A query for encrypted messages stays on the device. */
export declare function searchMessages(client: Client, query: string, scope: SearchScope, before?: string): Promise<Results>;
/** Reads pages until one has hits, and appends them to `earlier`. It reports an error as `failure` instead of rejecting. */
export declare function nextResults(read: (before?: string) => Promise<Results>, earlier?: Results): Promise<Results>;
