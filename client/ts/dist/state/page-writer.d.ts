import type { CachedPages } from "./cached-pages.js";
import type { LiveTimeline } from "./live-timeline.js";
/** Writes a timeline to the offline cache. While the timeline is not open, `CachedPages` keeps that page up to date instead. */
export declare class PageWriter {
    #private;
    private readonly timeline;
    private readonly pages;
    constructor(timeline: LiveTimeline, pages: CachedPages | undefined);
    /** Saves the timeline soon if it is `following` the server, and otherwise gives up the page. Call it after every change. */
    update(following: boolean): void;
    /** Stores the page now, or deletes it if the log cannot be stored. */
    save(): void;
    delete(): void;
}
