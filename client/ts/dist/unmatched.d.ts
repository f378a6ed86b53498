import { type Mention, type Person } from "./mention.js";
/**
 * Returns what looks like a mention but refers neither to one of the given members nor to everyone, so that you can warn the sender.
 * `user` is "" unless the word could be a user ID.
 */
export declare function unmatchedMentions(text: string, members: Person[]): Mention[];
