import { type Audience } from "../compose/audience.js";
import type { BotCommand } from "../compose/bot-commands.js";
import { type MentionHint, type Writing } from "../compose/hints.js";
import type { Lookup } from "../compose/lookup.js";
import { type MentionSuggestion } from "../compose/suggestions.js";
import { type TimelineView } from "./use-timeline.js";
/** A completion of a mention, with the texts that describe it. */
export interface Suggestion extends MentionSuggestion {
    /** The display name, or a word such as "@all". */
    name: string;
    /** The user's ID or address, or whom the word reaches. It may be empty. */
    handle: string;
}
/** Asks a question while the client is online, and renders again when the answer arrives. */
export declare function useLookup(lookup: Lookup<unknown>, question: string | undefined): void;
/** Describes a conversation to the rules for mentions. It loads the members' names only while they are `needed`. */
export declare function useAudience(conv: string, { info, row, messages, membership }: TimelineView, needed: boolean): Audience;
/** Returns the completions of the mention that is being typed, if there is one. */
export declare function useSuggestions(audience: Audience, query: string | undefined, everyone: boolean): Suggestion[];
/** Returns the completions of the name of a bot's command. */
export declare const commandSuggestions: (commands: BotCommand[], query: string) => Suggestion[];
/** Returns the notes about the mentions in a text. */
export declare function useMentionHints(audience: Audience, writing: Writing): MentionHint[];
