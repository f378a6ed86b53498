import { ChatError } from "../errors.js";
import type { Entry } from "../protocol.js";
import { type Requester } from "./request.js";
/** The types of entries by which the change stream can be filtered. A deleted message counts as "message". */
export type ChangeType = "created" | "message" | "member_added" | "member_removed" | "role_changed" | "edit" | "redact" | "react" | "key";
/** Selects a part of the change stream. */
export interface ChangesOptions {
    /** The cursor of an earlier page. Without it, the stream starts at the current position. */
    cursor?: string;
    /** The types of entries to return. The default is all types. */
    types?: ChangeType[];
    /** A range such as "0-1023", to divide the stream among consumers. The default is all slots. */
    slots?: string;
    /** The maximum number of entries per page, at most 1,000. The default is 500. */
    limit?: number;
    /** How long the server may wait for a change, in milliseconds. By default, `read` does not wait, and `follow` waits for 30 seconds. */
    wait?: number;
    /** Cancels `read`, and ends `follow`. */
    signal?: AbortSignal;
    /** Called with each temporary error that `follow` retries. */
    onRetry?: (error: ChatError) => void;
}
/** One page of the change stream. */
export interface ChangePage {
    /** The position after this page. Store it together with the effects of the page. */
    cursor: string;
    /** More changes can be read immediately. */
    more: boolean;
    /** Part of the cluster was unavailable. Its changes come in a later page. */
    partial: boolean;
    /** The new entries of each conversation, in ascending order. */
    changes: {
        conv: string;
        entries: Entry[];
    }[];
}
/** The change stream: every entry of every conversation, without gaps. See docs/guides/change-stream.md. */
export declare class Changes {
    private readonly api;
    constructor(api: Requester);
    /** Enables the change stream for the whole cluster. It requires an administrator, and has no effect if the stream is enabled. */
    enable(): Promise<void>;
    /** Disables the change stream, which expires all cursors and stops all cluster webhooks. It requires an administrator. */
    disable(): Promise<void>;
    /**
     * Returns one page. It rejects with the code `conflict` if the stream is disabled, `expired` if unread changes are no longer kept, and
     * `wrong_cluster` if the cluster was restored from a backup.
     */
    read(options?: ChangesOptions): Promise<ChangePage>;
    /**
     * Yields each page that advances the cursor, even if the page is empty. In particular, without `cursor` the first page is empty and has
     * the starting position. It retries temporary errors indefinitely, throws the other errors of {@link read}, and ends when `signal` aborts.
     *
     * @example
     * ```ts
     * for await (const page of backend.changes.follow({ cursor: await loadCursor() })) {
     *   await saveInOneTransaction(page.changes, page.cursor);
     * }
     * ```
     */
    follow(options?: ChangesOptions): AsyncGenerator<ChangePage, void, undefined>;
    private poll;
}
