import type { ChatError } from "./errors.js";
import type { FeedFilter, FeedPage, FeedRow, Frame, Page } from "./protocol.js";
/** The options of `Client.follow`. */
export interface FeedOptions {
    /** Rows that were cached in an earlier run. Pass them together with `token` to fetch only the changes. */
    rows?: Iterable<FeedRow>;
    /** The sync token that was cached with `rows`; see {@link Feed.token}. */
    token?: string;
    /** The number of conversations for which to prefetch entries, for an initial screen. */
    first?: number;
    /** The number of latest entries to prefetch for each of the `first` conversations. */
    entries?: number;
    /** Whether rows include `last`, `data`, `open` and `others`. The default is true. */
    last?: boolean;
    /** Selects the conversations. `rows` and `token` must come from the same filter. */
    filter?: FeedFilter;
    /** Called with the conversations that no longer match `filter`. */
    excluded?(convs: string[]): void;
    /** Called with the complete rows that changed, and with any prefetched pages. */
    changed?(rows: FeedRow[], pages: Page[]): void;
    /** Called whenever the list has been read completely. */
    synchronized?(): void;
    /** Called if the list cannot be read because of a permanent error. */
    failed?(error: ChatError): void;
}
/** The user's conversation list with unread counts, kept up to date until {@link close}. Create one with `Client.follow`. */
export declare class Feed {
    #private;
    private readonly options;
    private readonly ask;
    private readonly told;
    private readonly left;
    /** The rows of the list, by conversation ID. */
    readonly rows: Map<string, FeedRow>;
    /** The sync token of the latest complete response. Cache it with the rows to fetch only the changes next time. */
    token: string;
    /** Whether the list has been read completely on the current connection, with no pages of changes outstanding. */
    current: boolean;
    private timer;
    private reading;
    private readonly named;
    constructor(options: FeedOptions, ask: (query: Record<string, unknown>) => Promise<FeedPage>, told: () => void, left: () => void);
    /** The total number of unread messages in the conversations that the user belongs to and has not hidden. */
    get unread(): number;
    /** Stops updating the list. */
    close(): void;
    /** Used by the client when the connection is lost. */
    disconnected(): void;
    /** Used by the client to discard the rows after a restore from backup. The restored server ignores the old token. */
    restored(): void;
    /** Reads the changes since the token, or the whole list if there is no token. The client calls this automatically. */
    read(): Promise<void>;
    private readAgain;
    /** Used by the client to apply an update that the server pushed. */
    push(frame: Frame): void;
    private take;
}
