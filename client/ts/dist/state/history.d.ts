import type { Client, HistoryOptions } from "../client.js";
import type { Entry } from "../protocol.js";
import { type NotedPage } from "./entries.js";
export declare const pageEntries = 50;
/** Returns whether an entry adds or removes members, or changes their roles. */
export declare const isMembership: ({ type }: Entry) => boolean;
/** Reads a page with complete notes. A backward read continues until it finds a message or the beginning of the history. */
export declare function readPage(client: Client, conv: string, query: HistoryOptions): Promise<NotedPage>;
