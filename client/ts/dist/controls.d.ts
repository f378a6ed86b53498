import type { Client } from "./client.js";
import type { Ack, Button, Entry, Note } from "./protocol.js";
/** The current state of a poll. */
export interface Poll {
    /** It has the message's content type. */
    question: string;
    options: PollOption[];
    /** Whether a user can vote for several options. */
    multiple: boolean;
    /** Whether the votes can no longer change. */
    closed: boolean;
}
/** One answer of a {@link Poll}. */
export interface PollOption {
    /** Plain text. */
    text: string;
    /** To vote, pass this to `Client.addReaction`. In a poll with a single choice, that replaces the user's earlier vote. */
    reaction: string;
    votes: number;
    /** Whether the user has voted for it. */
    own: boolean;
}
/** Returns the current buttons of a message. `note` is its note from a page of history, if it has one. */
export declare const buttonsOf: (message: Entry, note?: Note) => Button[];
/** Returns the current state of a poll, or undefined for another message. `note` is its note from a page of history, if it has one. */
export declare function pollOf(message: Entry, note?: Note): Poll | undefined;
/** Clicks a button of the message `seq`, by sending a reply in its thread. It fails with the reason `button_gone` if the author has removed it. */
export declare const clickButton: (client: Client, conv: string, seq: number, { label, value }: Button) => Promise<Ack>;
/** Permanently ends the voting in a poll. Its author and the admins may. */
export declare const closePoll: (client: Client, conv: string, seq: number) => Promise<Ack>;
