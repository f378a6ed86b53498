import { type Poll, type PollOption } from "../controls.js";
import type { ChatError } from "../errors.js";
import type { Button } from "../protocol.js";
import type { TimelineMessage } from "../state/snapshot.js";
/** The props of `MessageButtons` and `PollOptions`. */
export interface ControlsProps {
    conv: string;
    message: TimelineMessage;
}
/** What the user can do with the buttons or the poll of a message. Each function is set only if the user may call it. */
export interface Controls {
    click?(this: void, button: Button): void;
    /** The value of the button that the user has last clicked. */
    clicked?: string;
    /** The value of the button whose click is still in the outbox. */
    sending?: string;
    /** The message's poll, including the user's votes that the server has not confirmed yet. */
    poll?: Poll;
    /** Votes for an option of `poll`, or withdraws the vote. */
    vote?(this: void, option: PollOption): void;
    close?(this: void): Promise<unknown>;
    /** Why the last vote failed. A failed click is in the outbox. */
    error?: ChatError;
}
/** Returns the actions for a message's `buttons` and `poll`. */
export declare function useControls(conv: string, message: TimelineMessage): Controls;
/** The props of `NewPoll`. */
export interface NewPollProps {
    conv: string;
    /** Sends the poll to the thread that starts at this message. */
    root?: number;
    onClose(this: void): void;
}
/** The state of the form for a new poll. */
export interface PollForm {
    question: string;
    setQuestion(this: void, text: string): void;
    options: string[];
    setOption(this: void, index: number, text: string): void;
    multiple: boolean;
    setMultiple(this: void, multiple: boolean): void;
    /** Puts the poll into the outbox. It is set once the form is complete. */
    send?(this: void): void;
}
export declare function usePollForm(conv: string, root?: number): PollForm;
