import type { Client } from "../client.js";
import { type Poll, type PollOption } from "../controls.js";
import type { Button, NewPoll } from "../protocol.js";
export { hasPolls } from "./has-polls.js";
export declare const pollOptionsMax = 10;
export declare const pollOptionLengthMax = 200;
/**
 * Clicks a button, unless a click on that message is still unsent or has only just been sent. Resolves to whether the click was stored. The
 * outbox reports a failure.
 */
export declare function pressButton(client: Client, conv: string, seq: number, button: Button): Promise<boolean>;
/** Votes for an option, or withdraws the user's vote for it. */
export declare const toggleVote: (client: Client, conv: string, seq: number, { reaction, own }: PollOption) => Promise<unknown>;
export declare const totalVotes: ({ options }: Poll) => number;
/** Returns the fields that a form shows: those that the user has filled, and an empty one for the next option. */
export declare function optionFields(typed: readonly string[]): string[];
/** Returns the message for a filled form, or undefined if that lacks the question or a second option. Repeated options count once. */
export declare function pollMessage(question: string, typed: readonly string[], multiple: boolean): {
    text: string;
    poll: NewPoll;
} | undefined;
