import type { Client, HistoryOptions } from "../client.js";
import { type Outgoing } from "../message.js";
import type { Entry, FeedRow } from "../protocol.js";
import type { OfflinePage } from "./cached-pages.js";
import { type NotedPage } from "./entries.js";
import { LiveTimeline } from "./live-timeline.js";
import { ThreadReadState } from "./thread-read-state.js";
/** The timeline of a thread: its first message, followed by the replies. */
export declare class LiveThread extends LiveTimeline {
    #private;
    readonly of: number;
    /** The thread's first message, as far as is known. */
    root: number;
    /** Whether new replies notify the user. */
    following: boolean;
    readonly reads: ThreadReadState;
    /** `of` is any message in the thread. */
    constructor(client: Client, conv: string, of: number);
    get key(): string;
    /** The inbox does not say which thread a new reply belongs to, so any entry that the cache lacks may be one. */
    get incomplete(): boolean;
    /** What a new reply refers to. A member who joined after the thread began may not see its first message. */
    get target(): number;
    follow(following: boolean): Promise<void>;
    protected keeps(entry: Entry): boolean;
    protected awaits({ target }: Outgoing): boolean;
    protected takeRow(row: FeedRow): void;
    /** A thread that is not cached starts from what the cached conversation has of it, so that the user can reply offline. */
    protected readCache(): Promise<OfflinePage | undefined>;
    protected read(query: HistoryOptions): Promise<NotedPage>;
    protected readNewest(): Promise<NotedPage>;
    protected begin(page: NotedPage, cached?: boolean): void;
    protected clear(): void;
}
