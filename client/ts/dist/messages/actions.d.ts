import type { Permissions } from "../access.js";
import type { Client } from "../client.js";
import type { Entry } from "../protocol.js";
import type { TimelineMessage } from "../state/snapshot.js";
/** Something that the user can do with a message. */
export type MessageAction = "react" | "quote" | "thread" | "edit" | "copy" | "report" | "delete";
/** A message that the user changes. */
export interface ActionTarget {
    conv: string;
    seq: number;
    /** Set for a former member, who receives no more entries. It applies the change to the loaded messages instead. */
    amend?(this: void, change: Entry): void;
}
type Counts = TimelineMessage["reactions"];
/** Returns whether the author of a message may change its text. A forward, a poll, a click and a call must stay as they were sent. */
export declare function isEditable(entry: Entry): boolean;
/** Returns the actions that a message offers to the user `me`, in the order of a menu. */
export declare function offeredActions({ sender, deleted, text, entry }: TimelineMessage, may: Permissions, me: string): MessageAction[];
/** Adds up equal reactions, which older messages may have in two spellings. */
export declare const foldReactions: (reactions: Counts) => Counts;
/** Returns whether a list of reactions contains an emoji in any spelling. */
export declare const hasReaction: (reactions: readonly string[], emoji: string) => boolean;
/** Adds a reaction, or removes it if it is among the user's `own` ones. */
export declare function toggleReaction(client: Client, { conv, seq, amend }: ActionTarget, own: readonly string[], emoji: string): Promise<void>;
/** Deletes a message for everyone. */
export declare function deleteMessage(client: Client, { conv, seq, amend }: ActionTarget): Promise<void>;
export {};
