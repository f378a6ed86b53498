import type { MentionHint } from "../compose/hints.js";
import { type BegunMention } from "../compose/suggestions.js";
import type { ChatError } from "../errors.js";
import type { LinkPreview } from "../protocol.js";
import type { TimelineMessage } from "../state/snapshot.js";
import { type Suggestion } from "./use-mentions.js";
/** The message that is being quoted or edited. */
export interface ComposerTarget {
    seq: number;
    sender: string;
    /** Its current state, once it has loaded. */
    message?: TimelineMessage;
    /** The edit is waiting for the server. */
    saving?: boolean;
    /** Why the edit was not saved. */
    error?: ChatError;
}
/** The result of {@link useComposer}. */
export interface ComposerView {
    /** The text of the edit, or otherwise of the next message. A link to a channel appears as "#name", and is sent as a link. */
    text: string;
    /** Replaces the text. The caret is at its end by default. */
    setText(this: void, text: string, caret?: number): void;
    /** Reports that the caret has moved, or with undefined that the field has lost the focus. */
    setCaret(this: void, caret: number | undefined): void;
    /** The unfinished mention before the caret. */
    mention?: BegunMention;
    suggestions: Suggestion[];
    /** Completes the mention, and returns the new position of the caret. */
    pick(this: void, suggestion: Suggestion): number;
    /** Closes the suggestions until the user types again. */
    dismiss(this: void): void;
    /** Notes about the mentions; see `hintText`. */
    hints: MentionHint[];
    /** Whether the conversation has guests. Say so near the field. */
    guests: boolean;
    quote?: ComposerTarget;
    editing?: ComposerTarget;
    /** Ends the edit, or otherwise removes the quote. */
    cancel(this: void): void;
    /** Starts editing the user's latest message, if that is allowed. */
    editLast(this: void): void;
    /** A different draft from another device. */
    conflict?: string;
    /** Appends or discards the other device's draft. */
    resolve(this: void, keepBoth: boolean): void;
    /** The preview of the first link. It has no title while it loads. */
    preview?: LinkPreview & {
        url: string;
    };
    declinePreview(this: void): void;
    /** Set near the length limit, and negative beyond it. */
    charactersLeft?: number;
    /** The interval of slow mode, or 0. An earlier message waits in the outbox. */
    slowMs: number;
    canPost: boolean;
    canSend: boolean;
    /** Whether to offer a new poll, which takes at least three members. */
    canPoll?: boolean;
    /** Sends the text and the files of `useTray`, or saves the edit. Returns false if nothing was queued. */
    send(this: void): boolean;
    /** Why the last message could not be queued. It stays in the field. */
    error?: ChatError;
}
/** Returns the state and the actions of a composer for a conversation, or for the thread that starts at `root`. */
export declare function useComposer(conv: string, root?: number): ComposerView;
