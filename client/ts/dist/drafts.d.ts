import type { Client } from "./client.js";
import type { SavedDraft } from "./protocol.js";
/** The parameters of {@link saveDraft}. */
export interface DraftChange {
    /** The conversation that the draft belongs to. */
    conv: string;
    /** The first message of the thread that the draft belongs to. Omit it for the conversation's main draft. */
    thread?: number;
    /** The draft's text. A change without `text` and `reply` clears the draft. */
    text?: string;
    /** The sequence number of the message that the draft replies to. */
    reply?: number;
    /** The version of the draft that this change replaces. Omit it for a new draft. */
    base?: number;
}
/**
 * Returns the drafts that changed after the version `since`, including cleared ones, oldest change first. With `follow`,
 * the client's `frame` event delivers a `drafts_changed` frame for each later change, until the connection closes.
 */
export declare function readDrafts(client: Client, { since, follow }?: {
    follow?: boolean | undefined;
    since?: number | undefined;
}): Promise<SavedDraft[]>;
/**
 * Saves or clears a draft, and returns it with its new version. Rejects with `conflict` if another device has changed it
 * since `base`.
 */
export declare function saveDraft(client: Client, change: DraftChange): Promise<SavedDraft>;
