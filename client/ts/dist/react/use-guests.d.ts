import type { Draft } from "../compose/draft.js";
import { type TimelineView } from "./use-timeline.js";
/** Returns whether guests will read a draft. */
export declare function useGuests(draft: Draft, timeline: TimelineView): boolean;
/** Returns the label "Bot" or "Guest", or "" for anyone else. */
export declare function useUserLabel(user: string): string;
