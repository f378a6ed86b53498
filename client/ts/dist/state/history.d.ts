import type { Client, HistoryOptions } from "../client.js";
import type { Entry, FeedRow, Info } from "../protocol.js";
import { type NotedPage } from "./entries.js";
export declare const pageEntries = 50;
/** Reads one page with complete notes. `check` gets the entries as the server sent them. */
export declare function readPage(client: Client, conv: string, query: HistoryOptions, check?: (entries: Entry[]) => void): Promise<NotedPage>;
/** Continues a backward read until it finds a message or the beginning of the history. */
export declare function readToMessage(read: (query: HistoryOptions) => Promise<NotedPage>, query: HistoryOptions): Promise<NotedPage>;
/** Extends the range of a page that has only joins and departures, so that the next page of `query` has a message. */
export declare function skipJoins(client: Client, conv: string, query: HistoryOptions, page: NotedPage): Promise<NotedPage>;
/** Returns a conversation's retention period in milliseconds, or undefined if neither its row nor current settings tell. */
export declare function retentionOf({ head, last }: FeedRow, info: Info | undefined): number | undefined;
