import { type ReactElement } from "react";
/** The props of {@link Details}. */
export interface DetailsProps {
    conv: string;
    onClose(this: void): void;
    /** Called after the user has left the conversation. */
    onLeft?(this: void): void;
}
/** The screen on which the user sees the members of a conversation, and mutes, archives or leaves it, or blocks the other user. */
export declare function Details({ conv, onClose, onLeft }: DetailsProps): ReactElement;
