import type { ReactElement } from "react";
import type { FeedRow } from "../protocol.js";
/** The props of {@link ConversationItem}. */
export interface ConversationItemProps {
    row: FeedRow;
    onSelect(this: void, conv: string): void;
}
/** One row of the conversation list. */
export declare function ConversationItem({ row, onSelect }: ConversationItemProps): ReactElement;
/** The row that leads to the archived conversations, with what is unread in them. */
export declare function ArchiveItem({ unread, onPress }: {
    unread: Partial<FeedRow>;
    onPress(this: void): void;
}): ReactElement;
