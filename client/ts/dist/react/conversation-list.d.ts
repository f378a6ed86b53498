import { type ReactElement } from "react";
import type { FeedRow } from "../protocol.js";
/** The props of {@link ConversationList}. */
export interface ConversationListProps {
    /** The ID of the open conversation. */
    selected?: string;
    onSelect(conv: string): void;
}
/** The props of {@link ConversationItem}. */
export interface ConversationItemProps {
    row: FeedRow;
    selected: boolean;
    onSelect(conv: string): void;
}
/** The user's conversations, with previews and unread counts. */
export declare function ConversationList({ selected, onSelect }: ConversationListProps): ReactElement;
/** One row of the conversation list. */
export declare function ConversationItem({ row, selected, onSelect }: ConversationItemProps): ReactElement;
