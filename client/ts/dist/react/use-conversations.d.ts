import type { ChatError } from "../errors.js";
import type { FeedRow } from "../protocol.js";
import type { InboxFilter } from "../state/inbox-filter.js";
import type { InboxState } from "../state/inbox.js";
import type { Format } from "./texts.js";
/** The result of {@link useConversations}. */
export interface Conversations extends InboxState {
    /** The rows of the main list. It includes an archived conversation while that has an unread mention. */
    active: readonly FeedRow[];
    archived: readonly FeedRow[];
}
/** What a row of the inbox shows. */
export interface InboxItem {
    title: string;
    /** The other user of a direct conversation, or "". */
    partner: string;
    /** The words before the preview, such as "Ann:" or "Draft:". */
    label: string;
    /** The draft or the last message, as plain text. */
    text: string;
    draft: boolean;
    time: string;
    muted: boolean;
}
/** Like `useInbox`, but separates the conversations that the user has archived. */
export declare function useConversations(filter?: InboxFilter): Conversations;
/** Adds up what is unread in some rows. A conversation that is muted at the time `now` does not count. */
export declare function unreadOf(rows: readonly FeedRow[], now: number): Pick<FeedRow, "unread" | "threads">;
/** Explains why the list cannot be read. An invalid filter is the developer's mistake, which only the error's own message describes. */
export declare const listErrorText: (format: Format, error: ChatError) => string;
/** Returns whether a conversation is muted, and renders again when the mute expires. */
export declare function useMuted(row: FeedRow | null | undefined): boolean;
/** Returns the texts of a row of the inbox. The conversation that is `open` shows its last message instead of its draft. */
export declare function useInboxItem(row: FeedRow, open?: boolean): InboxItem;
