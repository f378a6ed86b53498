import type { Entry, FeedRow, Info } from "../protocol.js";
import type { NotedPage } from "./entries.js";
interface Counted {
    info?: Info | null;
    row?: Partial<FeedRow> | null;
}
/** Returns the number of members, or 0 if it is not known. */
export declare const sizeOf: ({ info, row }: Counted) => number;
/** Returns the number of entries that are not messages. Only these can change the settings or members. */
export declare const changesOf: ({ head, msg_no }: {
    head: number;
    msg_no: number;
}) => number;
/** Returns whether a conversation is known to have more members than `info` lists. */
export declare const isCrowded: (conversation: Counted) => boolean;
/**
 * Returns a number that changes whenever the members may have changed, or 0 if the client would not notice that. The row counts too, because
 * the info of a closed conversation is not updated.
 */
export declare function membersVersionOf(conversation: Counted): number;
export declare const isJoinOrLeave: ({ type }: Entry) => boolean;
/** Returns whether an entry adds or removes members, or changes their roles. */
export declare const isMembership: (entry: Entry) => boolean;
/** Returns whether an entry adds or removes only other users. */
export declare const movesOthers: (entry: Entry, me: string) => boolean;
/** Returns whether an entry makes it necessary to reload the conversation's settings and members. */
export declare function outdatesInfo(entry: Entry, { info, crowded, me }: {
    info?: Info;
    crowded: boolean;
    me: string;
}): boolean;
/**
 * Extends the range of a page that has no messages, so that the following page has one. Every entry counts the messages up to itself, which
 * allows an exponential search.
 */
export declare function extendToMessage(page: NotedPage, direction: 1 | -1, entryAt: (seq: number) => Promise<Entry | undefined>): Promise<NotedPage>;
export {};
