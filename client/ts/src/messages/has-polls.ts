// Every composer needs this rule, whereas controls.ts loads on demand.
import { isPrivate } from "../message.js";

/** Returns whether a conversation can have polls. */
export const hasPolls = (conv: string, has: (feature: string) => boolean): boolean => has("polls") && !isPrivate(conv);
