import type { Client } from "./client.js";
import { type Noted } from "./state/entries.js";
import type { LiveTimeline } from "./state/live-timeline.js";
/** What a list of messages shows. */
export interface ReadingView {
    /** The sequence numbers of the rendered rows, in ascending order. */
    rows: readonly number[];
    /** The rows whose lower end is on the screen. */
    visible: readonly number[];
    /** Whether the list is scrolled to the newest message. */
    atEnd: boolean;
}
/** Returns whether a message mentions the user, directly, through a user group or with everyone else. */
export declare function mentionsUser(client: Client, message: Noted): boolean;
/**
 * Marks what a person reads in a conversation or thread, until the returned function is called. `look` returns undefined while nobody can
 * see the list. `lost` is called while the list has passed unread messages automatically, for example because they arrived in a hidden tab.
 */
export declare function trackReading(timeline: LiveTimeline, look: () => ReadingView | undefined, lost?: () => void): () => void;
/** Measures a scrolling element whose rows have their sequence number in `attribute`. What the page clips or covers is not visible. */
export declare function measureView(scroller: Element | null | undefined, attribute: string, hasNewest: boolean): ReadingView | undefined;
