// Every composer needs this rule, whereas controls.ts loads on demand.
import { isPrivate } from "../message.js";
/** Returns whether a conversation can have polls. */
export const hasPolls = (conv, has) => has("polls") && !isPrivate(conv);
