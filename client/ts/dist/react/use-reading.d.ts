import { type ReadingView } from "../reading.js";
/** The unread messages above the reader's view. They stay unread until the reader returns to them, or marks them as read. */
export interface SkippedMessages {
    /** Their number, or undefined in a thread that has too many to count. */
    count?: number;
    /** Scrolls to the first one. */
    show(this: void): void;
    markRead(this: void): void;
}
/**
 * Marks the messages of a conversation or thread as read once a person could see them. `look` is called four times per second, and returns
 * undefined while the list is hidden or the user is away. `onSkipped` is told when the reader is past unread messages, and when
 * that has ended.
 */
export declare function useReading(conv: string, root: number, look: () => ReadingView | undefined, onSkipped?: (skipped?: SkippedMessages) => void): void;
