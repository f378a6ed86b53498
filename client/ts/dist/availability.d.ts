/** Custom statuses and do not disturb. */
import type { Session } from "./session.js";
/** A short text that other users see in a user's profile. */
export interface CustomStatus {
    /** An emoji such as 🌴. */
    emoji?: string;
    /** One line of at most 100 characters. */
    text?: string;
    /** When the status disappears, as a Unix time in milliseconds. By default, it stays. */
    expires_ms?: number;
}
/** A weekly schedule of periods without notifications. */
export interface QuietHours {
    /** An IANA time zone, such as `Europe/Berlin`. */
    zone: string;
    /** The days on which a period starts; 0 is Sunday. */
    days: number[];
    /** The local time at which a period starts, such as `22:00`. */
    start: string;
    /** The local time at which a period ends. A time that is not after `start` is on the next day. */
    end: string;
}
/** When a user's notifications are paused. */
export interface DoNotDisturb {
    /** Notifications are paused until this Unix time in milliseconds. */
    until_ms?: number;
    /** Notifications are also paused during these periods. */
    schedule?: QuietHours;
    /** In responses: whether notifications are paused now. */
    active?: boolean;
}
/** Replaces the caller's custom status. An empty object removes it. */
export declare function setStatus(session: Pick<Session, "http">, status: CustomStatus): Promise<CustomStatus>;
/** Returns the caller's do-not-disturb settings. */
export declare function doNotDisturb(session: Pick<Session, "http">): Promise<DoNotDisturb>;
/** Replaces the caller's do-not-disturb settings. An empty object resumes notifications. */
export declare function setDoNotDisturb(session: Pick<Session, "http">, settings: DoNotDisturb): Promise<DoNotDisturb>;
