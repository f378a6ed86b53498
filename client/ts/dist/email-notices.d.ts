/** Emails about unread mentions and direct messages. */
import type { Session } from "./session.js";
/** The state of a user's email notices. They are sent if all fields are true. */
export interface EmailNotices {
    /** The user's choice, which is true by default. */
    enabled: boolean;
    /** The user has a verified email address. */
    has_address: boolean;
    /** The server is configured to send them. */
    available: boolean;
}
/** Returns the state of the caller's email notices. */
export declare function emailNotices(session: Pick<Session, "http">): Promise<EmailNotices>;
/** Turns the caller's email notices on or off. */
export declare function setEmailNotices(session: Pick<Session, "http">, enabled: boolean): Promise<void>;
