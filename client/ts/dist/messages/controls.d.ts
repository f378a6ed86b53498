import type { Client } from "../client.js";
import type { Poll, PollOption } from "../controls.js";
import type { Button, NewPoll } from "../protocol.js";
export declare const pollOptionsMax = 10;
export declare const pollOptionLengthMax = 200;
/** Returns the value of the user's click on a message, while that click is in the outbox. */
export declare const unsentClick: (client: Client, conv: string, seq: number) => string | undefined;
/** Returns the value of the user's last click among the latest replies to a message. */
export declare function readOwnClick(client: Client, conv: string, seq: number): Promise<string | undefined>;
/**
 * Clicks a button, unless a click on that message is still unsent or has only just been sent. Resolves to whether the click was stored. The
 * outbox reports a failure. With `inline`, the click also appears in the conversation, if the server can do that.
 */
export declare function pressButton(client: Client, conv: string, seq: number, button: Button, inline?: boolean): Promise<boolean>;
/** Votes for an option, or withdraws the user's vote for it. */
export declare function toggleVote(client: Client, conv: string, seq: number, { reaction, own }: PollOption): Promise<void>;
/** Returns whether the user may close a poll. `moderates` says whether they may delete other users' messages. */
export declare const mayClosePoll: (client: Client, author: string, moderates: boolean) => boolean;
export declare const totalVotes: ({ options }: Poll) => number;
/** Returns the fields that a form shows: those that the user has filled, and an empty one for the next option. */
export declare function optionFields(typed: readonly string[]): string[];
/** Returns the message for a filled form, or undefined if that lacks the question or a second option. Repeated options count once. */
export declare function pollMessage(question: string, typed: readonly string[], multiple: boolean): {
    text: string;
    poll: NewPoll;
} | undefined;
