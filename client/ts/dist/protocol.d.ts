import type { Code } from "./errors.js";
/** Any frame sent by the server. */
export interface Frame {
    type: string;
    ref?: number;
    code?: Code;
    message?: string;
    retry_after_ms?: number;
    [field: string]: unknown;
}
/** Custom data: a JSON object of up to 4,096 bytes that the server stores for the application without interpreting it. */
export type Data = Record<string, unknown>;
export type Role = "none" | "reader" | "writer" | "admin" | "owner";
export type Kind = "direct" | "group" | "channel";
export type Policy = "from_join" | "all";
export type Level = "linearizable" | "leader" | "stale";
export type Notify = "default" | "all" | "mentions" | "none";
export type EntryType = "created" | "message" | "member_added" | "member_removed" | "role_changed" | "edit" | "redact" | "react" | "key" | "erased" | (string & {});
/** Ack confirms that a quorum of replicas has written the entry to disk. */
export interface Ack {
    /** The conversation ID. */
    conv?: string;
    seq: number;
    /** The message number, which counts only the entries that are messages. */
    msg_no: number;
    time: number;
    /** The Merkle root over the first size entries, or seq entries if size is omitted. */
    root: string;
    size?: number;
    /** True if an earlier request had already appended the entry. */
    dup?: boolean;
}
/** Attachment is a file attached to a message: either an upload or a reference to an external file. */
export interface Attachment {
    /** The file name, without directories. */
    name: string;
    /** The media type, such as image/png. */
    type?: string;
    /** The size of the file in bytes. */
    size?: number;
    url?: string;
    /** An application-defined identifier of an external file. Use it instead of url. */
    reference?: string;
    sha256?: string;
    width?: number;
    height?: number;
    /** Alternative text that describes the file for screen readers. */
    alt?: string;
    /** The ID of an uploaded file, instead of url. The server fills in type, size, sha256 and preview. */
    file?: string;
    /** A blurred placeholder image, as a ThumbHash in Base64. */
    blur?: string;
    /** The size of the file's thumbnail in bytes. Omitted if it has none. */
    preview?: number;
    /** The duration of a video or audio file, in milliseconds. */
    duration_ms?: number;
    /** The waveform of a voice message. Each Base64 digit is a volume level from 0 to 63. */
    wave?: string;
}
/** Box is a wrapped key: a secret key that is encrypted for one recipient. */
export interface Box {
    /** The sequence number of the key entry. Present only in responses. */
    seq?: number;
    /** The recipient: a user ID in a conversation, or a device ID in a user's key log. */
    for: string;
    /** The wrapped key in base64url. Omitted for a member who does not receive the key. */
    box?: string;
}
/** Button is a choice that a message offers. */
export interface Button {
    /** The text on the button. */
    label: string;
    /** Identifies the button to the message's author. Every reader can see it. */
    value: string;
    /** primary or danger. Omit it for an ordinary button. */
    style?: string;
}
/** Call is the active call of a conversation. */
export interface Call {
    /** The sequence number of the call's message. */
    id: number;
    /** The user who started the call. */
    caller: string;
    /** True if it was started as a video call. */
    video?: boolean;
    /** When the call started, in Unix milliseconds. */
    started: number;
    /** When the call stops ringing, in Unix milliseconds on the server's clock. Omitted if it does not ring. */
    ring_until?: number;
    /** When a second user first joined, in Unix milliseconds. */
    answered?: number;
    /** Increases whenever a server becomes the host of the media. A participant with an older epoch makes a new offer. */
    epoch: number;
    /** The participants, in ascending order of seat. */
    seats: CallSeat[];
    /** The users who have declined or left, for whom the call no longer rings. */
    declined?: string[];
}
/** CallSeat is a participant of a call. */
export interface CallSeat {
    /** The number of the seat, which identifies the participant's media. */
    seat: number;
    /** The user ID. */
    user: string;
}
/** CallSummary is the metadata of the message that records a call. */
export interface CallSummary {
    /** True if it was started as a video call. */
    video?: boolean;
    /** missed, declined or ended. Omitted while the call is active. */
    outcome?: "missed" | "declined" | "ended";
    /** The time from the first answer to the end, in milliseconds. */
    duration_ms?: number;
}
/** Change assigns a role to a user. The role none removes the user from the conversation. */
export interface Change {
    /** The user ID. */
    user: string;
    role: Role;
}
/** DraftPage lists drafts, ordered from the oldest change to the most recent. */
export interface DraftPage {
    /** True if more items exist in the direction of the request. */
    more?: boolean;
    drafts: SavedDraft[];
}
/** Entry is one record in the log of a conversation, such as a message or a membership change. */
export interface Entry {
    seq: number;
    /** The message number, which counts only the entries that are messages. */
    msg_no: number;
    /** The time in Unix milliseconds. It never decreases within a conversation. */
    time: number;
    sender: string;
    device?: string;
    /** The UUID as the sender wrote it. Omitted if no client supplied one. */
    id?: string;
    /** One of created, message, member_added, member_removed, role_changed, edit, redact, react, key, erased. Later releases may add types. */
    type: EntryType;
    /** The original type of a deleted entry. */
    was?: EntryType;
    /** The sequence number of the entry that this entry replies to or changes. */
    target?: number;
    /** Set if the reply appears only in its thread. */
    only?: "thread";
    /** For a deleted entry: the hash of the original salt and body, from which its Merkle leaf is computed. */
    body_hash?: string;
    /** Omitted if the body was deleted, or if the metadata has the field replaced. */
    salt: string;
    kind?: Kind;
    policy?: Policy;
    title?: string;
    members_max?: number;
    changes?: Change[];
    content_type?: string;
    text?: string;
}
/** FeedFilter selects the conversations of a list that meet all of the given conditions. */
export interface FeedFilter {
    /** If true, selects conversations that have unread messages or threads, or are marked as unread. */
    unread?: boolean;
    /** Selects conversations of this kind. */
    kind?: Kind;
    /** The required values of custom data fields. A list accepts any of its values, null matches a missing field, and an object has nested fields. */
    data?: Data;
    /** Selects the conversations with these IDs. */
    convs?: string[];
}
/** FeedPage lists the user's conversations, ordered by most recent activity. */
export interface FeedPage {
    /** The sync token. Send it in a later request to get only the changes since this response. */
    token: string;
    /** The pagination cursor for the next page. It can be present even if this page is empty. */
    before?: string;
    /** True if some Raft groups did not respond, so their conversations are missing. */
    partial?: boolean;
    /** The number of unread messages in all of the user's conversations that are not hidden. */
    total_unread?: number;
    rows: FeedRow[];
    /** The latest entries of the first conversations, if the request specified first. */
    pages?: Page[];
    /** The number of the filtered list that this WebSocket frame belongs to. */
    list?: number;
}
/** FeedRow is one conversation in a user's conversation list. */
export interface FeedRow {
    /** The conversation ID. */
    conv: string;
    /** The user's role, or none for a former member. */
    role: Role;
    /** The time of the latest activity that the user may see, in Unix milliseconds. */
    time: number;
    /** The version of the row. Replace your copy unless it has a higher version. */
    version: number;
    /** The latest sequence number of the conversation. */
    head: number;
    msg_no: number;
    /** The sequence number of the last entry that the user has read. */
    read: number;
    /** The read position as a message number. */
    read_no: number;
    /** The sequence number of the last entry that the user has received. */
    delivered: number;
    /** The number of unread messages. */
    unread: number;
    /** The number of unread messages that mention the user. */
    mentions?: number;
    /** The number of followed threads that have unread thread-only replies. */
    threads?: number;
    /** The number of followed threads with unread replies that neither threads nor mentions counts. */
    replies?: number;
    /** The sequence number of the latest unread reply in a followed thread. */
    answer?: number;
    /** The sequence number of the latest unread @here message. */
    here?: number;
    /** The sequence number of the latest unread reaction to one of the user's messages, if the request set last. */
    reacted?: number;
    /** The messages after the read position that the user has marked as seen. */
    seen?: number[];
    /** The user's notification preference. Omitted if it is the default. */
    notify?: Notify;
    member_count?: number;
    pinned?: boolean;
    /** True if the user has archived the conversation in their own list. */
    archived?: boolean;
    /** True if the channel is archived for everyone. The row is then also hidden, and has nothing unread. */
    channel_archived?: boolean;
    marked_unread?: boolean;
    hidden?: boolean;
    private?: boolean;
    blocked?: boolean;
    mentioned?: boolean;
    /** True if the conversation was deleted. Remove the row. */
    deleted?: boolean;
    muted_until?: number;
    /** The kind of conversation. May be omitted if the title and members have not changed since the sync token. */
    kind?: Kind;
    title?: string;
    /** The URL path of the conversation's uploaded avatar, if any. Sent only together with kind. */
    avatar?: string;
    /** The conversation's custom data, if the request set last. Sent only together with kind. */
    data?: Data;
    /** True if the channel is public, and the request set last. Sent only together with kind. */
    open?: boolean;
    /** Up to 8 other members of a group conversation without a title, if the request set last. Sent only together with kind. */
    others?: string[];
    /** The last visible message, if the request set last. Omitted if there is none, and for a former member. */
    last?: LastMessage;
    /** True if the conversation does not match the request's filter. Remove the row from that list. */
    excluded?: boolean;
    /** The active call. Omitted if there is none, and for a former member. Requires the feature calls. */
    call?: Call;
}
/** Found lists the messages that match a search, most recent first. */
export interface Found {
    /** The pagination cursor for the next page. It can be present even if this page is empty. */
    before?: string;
    /** True if some Raft groups did not respond, so their conversations are missing. */
    partial?: boolean;
    hits: Hit[];
}
/** Hit is a message that matches a search. */
export interface Hit {
    /** The conversation ID. */
    conv: string;
    kind: Kind;
    title?: string;
    seq: number;
    time: number;
    sender: string;
    /** An excerpt of the message around the first match. */
    text: string;
    /** The ranges of text to highlight, in UTF-16 code units. */
    marks?: {
        from: number;
        to: number;
    }[];
    /** When the message was written, if an import appended it after newer entries. Display it instead of time. */
    original_time?: number;
}
/** Info contains a conversation's settings, members and latest sequence number. */
export interface Info {
    /** The conversation ID. */
    conv: string;
    kind: Kind;
    /** The display name of the conversation. */
    title?: string;
    /** The topic or description of the conversation. */
    topic?: string;
    /** The conversation's avatar: an image URL or an emoji. */
    avatar?: string;
    /** Whether the channel is public, so that non-members can read it. */
    open?: boolean;
    /** Message retention period in milliseconds; 0 keeps messages permanently. */
    retention_ms?: number;
    /** Slow mode: the minimum interval between a member's messages, in milliseconds. Admins and owners are exempt; 0 turns slow mode off. */
    slow_ms?: number;
    /** Who can send and edit messages. The default is members. */
    post?: "admins" | "members";
    /** Who can add members and create invitations. The default is admins. */
    invite?: "admins" | "members";
    /** Who can use @all and @here. By default, admins and the members of small groups can. */
    everyone?: "admins" | "members";
    /** Who can pin and unpin messages. The default is admins. */
    pin_messages?: "admins" | "members";
    /** Who can change the topic. The default is admins. */
    set_topic?: "admins" | "members";
    /** The sequence numbers of the pinned messages, in the order in which they were pinned. */
    pinned?: number[];
    policy?: Policy;
    /** The first entry that new members can read. Present if the policy was changed to all without share_history. */
    history_from?: number;
    /** True if the channel is in the channel directory, so that any user can join it. */
    listed?: boolean;
    /** True if the channel is archived, and therefore read-only. */
    archived?: boolean;
    /** The application's custom data. */
    data?: Data;
    /** The latest sequence number of the conversation. */
    head: number;
    /** The message number, which counts only the entries that are messages. */
    msg_no: number;
    time: number;
    root: string;
    /** The caller's role. It is reader if the caller reads a public channel without being a member. */
    role: Role;
    /** True if the caller reads a public channel without being a member. */
    non_member?: boolean;
    /** If an admin has restricted the caller from posting: when the restriction expires, in Unix milliseconds. */
    restricted_until?: number;
    /** The member limit of a group or channel. */
    members_max?: number;
    member_count: number;
    members: {
        user: string;
        role: Role;
        seq: number;
    }[];
}
/** Invitation contains an invitation. It is the response to invite. */
export interface Invitation {
    /** The conversation ID. */
    conv: string;
    /** The invitation code. Any user who knows it can accept the invitation. */
    code: string;
    role: Role;
    uses: number;
    expires: number;
    /** True if the people who register with the invitation become guests. */
    guest?: boolean;
}
/** KeyLog contains the entries of a log that created a key or changed the members. */
export interface KeyLog {
    /** The conversation ID. */
    conv: string;
    /** The error code if this log could not be read: not_found or unavailable. */
    code?: string;
    /** The latest sequence number of the conversation. */
    head?: number;
    /** True if more items exist in the direction of the request. */
    more?: boolean;
    /** The entries, in ascending order of sequence number. */
    entries: Entry[];
    /** The keys that were wrapped for the caller. */
    boxes?: Box[];
}
/** LastMessage summarizes the latest message that the user can see in a conversation's main timeline. */
export interface LastMessage {
    seq: number;
    /** When the message was sent, in Unix milliseconds. */
    time: number;
    sender: string;
    /** The UUID as the sender wrote it. */
    id?: string;
    /** The first 200 characters of the current text. Omitted in an end-to-end encrypted conversation. */
    text?: string;
    /** The current media type of the text. */
    content_type?: string;
    /** The number of attachments. */
    attachments?: number;
    /** The media type of the first attachment. */
    attachment_type?: string;
    /** When retention removes the message, in Unix milliseconds. Omitted if the message does not expire. */
    expires?: number;
    /** True if the user has blocked the sender. The text and the attachments are then omitted. */
    blocked?: boolean;
    /** The sender's device. Sent only together with salt. */
    device?: string;
    /** Sent if the message is the conversation's latest entry, and has no other content. With the row's msg_no, it is then a complete entry, which the client need not read. */
    salt?: string;
}
/** LinkPreview is the title and description of a linked web page, as plain text. An empty object means no preview. */
export interface LinkPreview {
    /** The URL exactly as it appears in the message. */
    url?: string;
    title?: string;
    text?: string;
    /** The site's name. The site controls this value, so also display the host of url. */
    site?: string;
}
/** Mark is the caller's read and delivery position in a conversation. */
export interface Mark {
    /** The conversation ID. */
    conv: string;
    /** The sequence number of the last entry that the user has read. */
    read?: number;
    /** The sequence number of the last entry that the user has received. */
    delivered?: number;
    /** If true, other members do not see this position. */
    private?: boolean;
}
/** NewPoll describes a poll to send. The message's text is the question. */
export interface NewPoll {
    /** Two to ten different answers. */
    options: string[];
    /** True if a user can vote for several options. */
    multiple?: boolean;
}
/** Note summarizes the edits, replies and reactions of a message. */
export interface Note {
    seq: number;
    /** True if the message has been deleted. */
    erased?: boolean;
    text?: string;
    /** The sequence number of the entry that contains the latest text. */
    edit?: number;
    /** The time of the latest edit, in Unix milliseconds. */
    edited?: number;
    /** The number of replies, if the message is the root of a thread. */
    replies?: number;
    /** The time of the latest reply, in Unix milliseconds. */
    replied?: number;
    /** The users who replied most recently. */
    repliers?: string[];
    reactions?: {
        text: string;
        count: number;
    }[];
    /** The reaction that the caller's latest react entry added. */
    own?: string;
    /** The caller's other reactions, oldest first. */
    own_others?: string[];
    /** The current link preview, which replaces the one in the message. */
    preview?: LinkPreview;
    /** The current media type, if an edit has changed it. */
    content_type?: string;
    /** The current custom data as a JSON string, if an edit has changed it. */
    data_json?: string;
    /** True if the latest edit left a streamed message unfinished. */
    more?: boolean;
    /** True if the latest edit continued or finished a streamed message. Do not label the message as edited. */
    streamed?: boolean;
    /** The current buttons, if an edit has changed them. */
    buttons?: Button[];
    /** True if the message is a poll that has been closed. */
    poll_closed?: boolean;
    /** The outcome of the call that the message records, once the call has ended. */
    call?: CallSummary;
}
/** Page contains a page of entries. It is the response to history. */
export interface Page {
    /** The conversation ID. */
    conv: string;
    /** The latest sequence number of the conversation. */
    head: number;
    /** True if more items exist in the direction of the request. */
    more: boolean;
    /** The entries, in ascending order of sequence number. */
    entries: Entry[];
    /** With a view: the start of the scanned range. Request the next page with before=from or after=to. */
    from?: number;
    to?: number;
    notes?: Note[];
}
/** Proof contains a Merkle proof as defined in RFC 6962, section 2.1. */
export interface Proof {
    /** The conversation ID. */
    conv: string;
    seq?: number;
    leaf?: string;
    from_size?: number;
    from_root?: string;
    size: number;
    root: string;
    path: string[];
}
/** Reactors lists the users who reacted to a message. It is the response to reactions. */
export interface Reactors {
    /** The conversation ID. */
    conv: string;
    /** The pagination cursor for the next page. It can be present even if this page is empty. */
    before?: string;
    who: {
        user: string;
        text: string;
    }[];
}
/** Receipt is another member's read and delivery position (a read receipt). */
export interface Receipt {
    /** The user ID. */
    user: string;
    /** The sequence number of the last entry that the user has read. */
    read?: number;
    /** The sequence number of the last entry that the user has received. */
    delivered?: number;
}
/** SavedDraft is an unsent message. A draft without text and reply has been cleared. */
export interface SavedDraft {
    /** The conversation ID. */
    conv: string;
    /** The root message of the draft's thread. Omitted for a draft in the main timeline. */
    thread?: number;
    /** The text of the draft. Its size limit is in bytes. */
    text?: string;
    /** The sequence number of the message that the draft replies to. */
    reply?: number;
    /** A counter that increases with every change to any of the user's drafts. */
    version: number;
    time: number;
}
/** Settings are the properties of a conversation that admins can change. */
export interface Settings {
    /** The display name of the conversation. */
    title?: string;
    /** The topic or description of the conversation. */
    topic?: string;
    /** The conversation's avatar: an image URL or an emoji. */
    avatar?: string;
    /** Whether the channel is public, so that non-members can read it. */
    open?: boolean;
    /** Message retention period in milliseconds; 0 keeps messages permanently. */
    retention_ms?: number;
    /** Slow mode: the minimum interval between a member's messages, in milliseconds. Admins and owners are exempt; 0 turns slow mode off. */
    slow_ms?: number;
    /** Who can send and edit messages. The default is members. */
    post?: "admins" | "members";
    /** Who can add members and create invitations. The default is admins. */
    invite?: "admins" | "members";
    /** Who can use @all and @here. By default, admins and the members of small groups can. */
    everyone?: "admins" | "members";
    /** Who can pin and unpin messages. The default is admins. */
    pin_messages?: "admins" | "members";
    /** Who can change the topic. The default is admins. */
    set_topic?: "admins" | "members";
    /** Whether the public channel is in the channel directory, so that any user can join it. */
    listed?: boolean;
    /** Whether new members can read the entries between this change and their joining. */
    policy?: Policy;
    /** With the policy all: also share the entries before this change. Only owners can set it. */
    share_history?: boolean;
    /** Replaces the application's custom data. An empty object removes it. */
    data?: Data;
    /** The member limit: at least the number of members, and at most 500 for a group or 100,000 for a channel. */
    members_max?: number;
    /** Archives a channel for everyone, which makes it read-only, or restores it. */
    archived?: boolean;
}
/** Source identifies a message to forward. */
export interface Source {
    /** The conversation ID. */
    conv: string;
    seq: number;
}
/** Thread reports whether the user follows a thread and where its unread replies begin. */
export interface Thread {
    /** The conversation ID. */
    conv: string;
    /** The sequence number of the thread's root message. */
    thread: number;
    following?: boolean;
    /** The sequence number of the first unread reply, if the user follows the thread. */
    unread_from?: number;
}
/** Welcome confirms that the connection is authenticated. It is the response to hello. */
export interface Welcome {
    /** The user ID. */
    user: string;
    device: string;
    session: string;
    node: string;
    /** The cluster ID. If it has changed, the cluster was restored from a backup and recent entries may be lost. */
    cluster?: string;
    version: number;
    time: number;
    expires: number;
    limits: Record<string, number>;
    /** The optional features that are available on this cluster. */
    features?: string[];
    /** A user who must be a member of every new end-to-end encrypted conversation. */
    private_member?: string;
    /** True if the user is a guest, who can use only the conversations that they were added to. */
    guest?: boolean;
    /** If this node becomes unreachable, the client should wait this many milliseconds before it fails over. */
    return_ms?: number;
}
