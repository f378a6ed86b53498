import type { Entry, Info } from "../protocol.js";
import type { LiveTimeline } from "./live-timeline.js";
/** Reads the settings and members of a timeline's conversation, and reads them again when its entries have changed them. */
export declare class InfoReader {
    #private;
    private readonly timeline;
    private readonly take;
    constructor(timeline: LiveTimeline, take: (info: Info) => void);
    /** It never rejects. `opening` says that a new subscription delivers later changes. */
    load(opening?: boolean): Promise<void>;
    /** Called with the new entries, once the log has them. */
    notice(entries: Entry[]): void;
    /** Repeats a read that a lost connection has prevented. */
    catchUp(): void;
    /** Makes the next opening read again, because the history may have been replaced. */
    forget(): void;
    stop(): void;
}
