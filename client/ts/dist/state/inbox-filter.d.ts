import { ChatError } from "../errors.js";
import type { FeedRow, Kind } from "../protocol.js";
type Value = string | number | boolean | null | Conditions;
interface Conditions {
    [field: string]: Value | readonly Value[] | undefined;
}
/** Selects the conversations that meet all of the given conditions. */
export interface InboxFilter {
    /** If true, selects conversations that have unread messages or threads, or are marked as unread. */
    unread?: boolean;
    kind?: Kind;
    /** The required values of custom data fields. A list accepts any of its values, null matches a missing field, and an object has nested fields. */
    data?: Record<string, Value | readonly Value[] | undefined>;
    /** Selects the conversations with these IDs. */
    convs?: readonly string[];
}
/** The key of a filter without conditions. */
export declare const unfiltered = "{}";
/** Returns the filter as JSON that does not depend on the order of its fields. */
export declare function keyOf({ unread, kind, data, convs, ...unknown }: InboxFilter): string;
/** Returns why a filter is invalid. It is checked here because the server does not see every filter. */
export declare function errorIn(filter: InboxFilter): ChatError | undefined;
/** Returns whether a row matches a filter, by the same rules as the server. */
export declare function matches({ unread, kind, data, convs }: InboxFilter, row: FeedRow): boolean;
export {};
