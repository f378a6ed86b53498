import type { CreateOptions } from "../options.js";
import type { FoundMembers } from "../people.js";
import type { Ack, Change, Data, Info, Kind, Settings } from "../protocol.js";
import type { InboxFilter } from "../state/inbox-filter.js";
import { type Requester } from "./request.js";
/** An item of {@link Conversations.list}. */
export interface ListedConversation {
    conv: string;
    kind: Kind;
    /** The latest sequence number. */
    head: number;
    /** The number of messages that have been sent. */
    msg_no: number;
    /** The time of the latest entry, in Unix milliseconds. */
    time: number;
    /** The custom data. */
    data?: Data;
}
/** Manages conversations and their members, without being a member. Use it as `backend.conversations`. */
export declare class Conversations {
    private readonly api;
    constructor(api: Requester);
    /**
     * Creates a group conversation or channel that has exactly the listed members. It generates an ID unless `conv` is set. Repeating the call succeeds and
     * sets `dup`. It rejects with the code `exists` if the conversation was created with other settings or members.
     */
    create({ conv, id, ...options }: CreateOptions): Promise<Ack & {
        conv: string;
    }>;
    /** Returns a conversation's settings, custom data, latest sequence number and first 500 members. */
    get(conv: string): Promise<Info>;
    /** Changes the given settings. */
    update(conv: string, settings: Settings): Promise<Ack>;
    /** Permanently deletes a group conversation or channel for all members. */
    delete(conv: string): Promise<Ack>;
    /** Yields every conversation of the cluster, in no particular order. `data` selects them as in an inbox filter. */
    list(filter?: Pick<InboxFilter, "data">): AsyncGenerator<ListedConversation>;
    /** Returns a page of the members whose name or ID contains `text`. `limit` is 60 by default, and at most 10,000. `page` is the previous page's `next`. */
    members(conv: string, { text, offset, limit, page }?: {
        text?: string;
        offset?: number;
        limit?: number;
        page?: string;
    }): Promise<FoundMembers>;
    /**
     * Adds up to 100 members, changes their roles, or removes them with the role `none`. All changes must be of the same kind.
     * With `unread`, added members start with the history unread, and are notified of it.
     */
    changeMembers(conv: string, changes: Change[], options?: {
        unread?: boolean;
    }): Promise<Ack>;
}
