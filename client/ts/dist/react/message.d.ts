import { type ReactElement } from "react";
import { type Outgoing } from "../message.js";
import type { TimelineMessage } from "../state/snapshot.js";
/** The props of {@link Message}. */
export interface MessageProps {
    conv: string;
    /** A stored message, which has a `seq`, or one from the outbox. The component stays mounted when one becomes the other. */
    message: TimelineMessage | Outgoing;
    /** For the user's own message, the number of other members who have read it. */
    readBy: number;
    /** Whether the user's own message has reached a device of every other member. */
    delivered?: boolean;
    /** Whether the conversation has exactly two members. */
    oneToOne: boolean;
    /** Opens the thread that starts at `root`. It is not set inside a thread. */
    onOpenThread?(this: void, root: number): void;
    /** The first message of the thread in which this one is displayed. */
    root?: number;
    /** Whether the previous message has the same author, whose name and avatar are then omitted. */
    continued?: boolean;
}
/** One message, with its attachments, reactions, delivery state and menu. */
export declare function Message({ conv, message, readBy, oneToOne, onOpenThread, root, continued, delivered }: MessageProps): ReactElement;
