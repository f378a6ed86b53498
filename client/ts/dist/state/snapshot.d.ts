import { type Content } from "../content.js";
import { type Poll } from "../controls.js";
import type { ChatError } from "../errors.js";
import { type Outgoing } from "../message.js";
import type { Attachment, Button, Entry, FeedRow, Info, Receipt } from "../protocol.js";
import type { Noted } from "./entries.js";
/** A message in its current state. The object is replaced whenever the message changes, so it can be compared by identity. */
export interface TimelineMessage extends Content {
    /** The message's sequence number. */
    seq: number;
    /** The ID that the sender gave the message. It matches the `id` of a message in `Client.outbox`. */
    id?: string;
    /** The author's user ID. */
    sender: string;
    /** When the message was written, in Unix milliseconds. An imported message can be older than the one before it. */
    time: number;
    /** The sequence number of the message that this one replies to. */
    target?: number;
    /** The attached files. */
    attachments: Attachment[];
    /** The number of users who reacted with each emoji. */
    reactions: {
        text: string;
        count: number;
    }[];
    /** The reaction that `Client.react` would replace. */
    own?: string;
    /** All of the user's own reactions, oldest first. Timelines always set it. */
    ownReactions?: string[];
    /** The number of replies in the thread that this message started. */
    replies: number;
    /** The message is unfinished and has had no update for a minute. */
    interrupted: boolean;
    /** The choices that the message offers now, if it has any. */
    buttons?: Button[];
    /** Set if the message is a poll. `text` then also has the options, and `reactions` also has the votes. */
    poll?: Poll;
    /** The message as it was received, unless it was deleted. */
    entry?: Entry;
}
/** A snapshot of a `Timeline`. It never changes. Timelines always set the optional lists and `hasNewer`. */
export interface TimelineState {
    /** `loading` until the first page has arrived, then `live`, or `failed` after an error. While it is loading, `messages` may come from the cache. */
    status: "loading" | "live" | "failed";
    /** The messages, oldest first. */
    messages: readonly TimelineMessage[];
    /** Whether `Timeline.loadOlder` may find more messages. */
    hasOlder: boolean;
    /** Whether `Timeline.loadOlder` is waiting for the server. */
    loadingOlder: boolean;
    /** Why the timeline has failed, such as `not_found` for a user who is not a member. */
    error?: ChatError;
    /** Whether `Timeline.jumpTo` has left the latest messages, so that `Timeline.loadNewer` finds more. */
    hasNewer?: boolean;
    /** Whether the timeline may lack newer messages. Say so while the client is offline, because `messages` then look complete. */
    incomplete?: boolean;
    /** The user's messages that the timeline does not have yet, in the order of sending. Display them below `messages`. */
    pending?: readonly Outgoing[];
    /** The entries that added members, removed members or changed their roles, within the range of `messages`. */
    membership?: readonly Entry[];
    /** The read and delivery positions of the other members. */
    receipts?: readonly Receipt[];
    /** The users who are typing. */
    typing?: readonly string[];
    /** The conversation's settings and members, once they have been read. */
    info?: Info;
    /** The conversation's row in the inbox, with the user's read position and own settings. */
    row?: FeedRow | null;
    /** The entries other than messages within the range of `messages`. Above 500 members, other users' joins and departures are omitted. */
    events?: readonly Entry[];
    /** The messages that `Timeline.quote` has requested, by sequence number; null if one has expired or is hidden from the user. */
    quotes?: ReadonlyMap<number, TimelineMessage | null>;
    /** Where the unread messages began when the timeline was opened, and how many there were. With `more`, that is a lower bound. */
    unreadFrom?: {
        seq: number;
        count: number;
        more?: boolean;
    } | null;
    /** The target of the latest `Timeline.jumpTo`, once it is loaded. Each jump creates a new object. */
    focus?: {
        seq: number;
        unread?: boolean;
    } | null;
}
/** Returns the current state of a message. */
export declare function messageOf({ note, ...entry }: Noted): TimelineMessage;
