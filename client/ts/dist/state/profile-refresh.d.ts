import type { Client } from "../client.js";
import type { LiveTimeline } from "./live-timeline.js";
import type { Profiles } from "./profiles.js";
/** Keeps the profiles up to date while the client is connected and the page is visible, until the returned function is called. */
export declare function keepProfiles(profiles: Profiles, client: Client): () => void;
/**
 * Reads the profiles of a timeline's latest authors again: now, when the window regains the focus, with each message, and periodically.
 * Returns a function that stops it.
 */
export declare function followAuthors(profiles: Profiles, timeline: LiveTimeline): () => void;
