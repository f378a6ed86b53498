import type { Draft } from "../compose/draft.js";
import { type TimelineView } from "./use-timeline.js";
/** Returns whether guests will read a draft. */
export declare function useGuests(draft: Draft, timeline: TimelineView): boolean;
/** Returns the label "Guest" for a guest, and "" for anyone else. */
export declare function useGuestLabel(user: string): string;
