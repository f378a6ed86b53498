import type { Client } from "./client.js";
import type { State } from "./link.js";
import type { Outgoing } from "./message.js";
import type { Typing } from "./presence.js";
import type { Change, Data, Frame, Kind, Level, Mark, Policy } from "./protocol.js";
import type { Rewind } from "./rewind.js";
import type { Sealer } from "./sealer.js";
import type { Session } from "./session.js";
import type { SocketClass } from "./socket.js";
import type { Storage } from "./storage.js";
/** The options of `connect`. Either `session` or `token` is required. */
export interface Options<S extends Sealer = Sealer> {
    /** A signed-in session, which supplies and renews the access token. */
    session?: Session;
    /**
     * A bearer token, or a function that returns one. The client reuses a token until shortly before it expires, and then renews it without
     * disconnecting. `refused` is true if the server rejected the previous token. A client never changes its user: another user's token
     * fails HTTP requests and stops reconnection, with the code `invalid`. If nobody is signed in, the function should throw a `ChatError`
     * with the code `unauthenticated`. Any other error counts as an outage.
     */
    token?: string | ((refused: boolean) => string | Promise<string>);
    /** The ID of the token's user. With it, the outbox can load stored messages before the client is connected. */
    user?: string;
    /** The device ID. The default is the device to which the token is bound, or else a random ID. Pass null to use a session's device. */
    device?: string | null;
    /** Persists unsent messages and verified Merkle roots across restarts. By default they are kept only in memory. */
    storage?: Storage;
    /** Also stores the unsent messages of encrypted conversations, in plaintext. By default, they are only in memory. */
    storeDecrypted?: boolean;
    /** The WebSocket class to use instead of the global one, such as that of the `ws` package. */
    WebSocket?: SocketClass;
    /** The request timeout in milliseconds. The default is 60,000. */
    requestWithin?: number;
    /** How long the client tries to send a message before it fails, in milliseconds. The default is one day. */
    sendWithin?: number;
    /**
     * Loads the end-to-end encryption module; see `Sealed.open`. It is called when a private conversation is first used.
     * Without this option, the client sees no private conversations.
     */
    sealed?(client: Client): Promise<S>;
}
/** The events of `Client.on`, and the value that each passes to its listeners. */
export interface Events {
    /** The connection state changed. */
    state: State;
    /** A message was added to the outbox, or its state changed. */
    outbox: Outgoing;
    /** An unsent message left the outbox, because it was discarded, or was replaced by a retry or by a copy with another ID. */
    discarded: Outgoing;
    /** `Client.mark` was called. The server may not have the position yet. */
    marked: Mark;
    /** `Client.current` changed: all subscriptions and feeds have caught up, or one has fallen behind. */
    current: boolean;
    /** The presence of these users changed. Read it with `Client.presenceOf`. */
    presence: string[];
    /** The set of users who are typing in a conversation changed. */
    typing: Typing;
    /**
     * The server was restored from a backup, and has this new cluster ID. Feeds reload, and entries that were read earlier
     * may be lost.
     */
    restored: string;
    /** Follows `restored`, once for each conversation that lost entries that this client had sent or received. */
    rewound: Rewind;
    /** The server pushed a frame that the client does not handle itself. */
    frame: Frame;
}
/** The options of `Client.history`. Without `before`, `after`, `around` or `time`, it returns the latest entries. */
export interface HistoryOptions {
    /** Returns the entries before this sequence number. */
    before?: number;
    /** Returns the entries after this sequence number. */
    after?: number;
    /** Returns the entries around this sequence number. */
    around?: number;
    /** The maximum number of entries, up to 200. */
    limit?: number;
    /** The read consistency. By default, reads are linearizable. */
    level?: Level;
    /** For a stale read, the sequence number that the replica must have reached. */
    min_seq?: number;
    /**
     * Selects messages instead of raw entries. Edits and reactions are then returned as `notes`.
     *
     *   - `messages`: all messages.
     *   - `thread`: the thread that contains the message `target`.
     *   - `pinned`: the pinned messages.
     *   - `timeline`: all messages except thread-only replies.
     *   - `answers`: the latest unread reply in each followed thread.
     */
    view?: "messages" | "timeline" | "thread" | "answers" | "pinned";
    /** For the `thread` view, any message in the thread. */
    target?: number;
    /** Starts at the first entry at or after this time, in Unix milliseconds. */
    time?: number;
}
/** The options of `Client.create`. */
export interface CreateOptions {
    /** The new conversation's ID. By default it is generated randomly. */
    conv?: string;
    /** The idempotency key, a UUID. Generated by default. */
    id?: string;
    /** `group` or `channel`. To create a direct conversation, send a message with `to`. */
    kind: Exclude<Kind, "direct">;
    /** The display name. */
    title?: string;
    /** Who can send and edit messages. The default is `members`. */
    post?: "admins" | "members";
    /** Who can add members and create invitations. The default is `admins`. */
    invite?: "admins" | "members";
    /** Who can use `@all` and `@here`. By default, admins and the members of small groups can. */
    everyone?: "admins" | "members";
    /** Who can pin and unpin messages. The default is `admins`. */
    pin_messages?: "admins" | "members";
    /** Who can change the topic. The default is `admins`. */
    set_topic?: "admins" | "members";
    /** Creates a public channel that is in the channel directory. */
    listed?: boolean;
    /** The application's custom data, up to 4 KiB as JSON. */
    data?: Data;
    /** Whether new members can read the entries from before they joined. */
    policy?: Policy;
    /** The member limit: up to 500 for a group (default 100), and 100,000 for a channel (default 10,000). Above 10,000, it requires `large_channels`. */
    members_max?: number;
    /** The initial members other than the creator. */
    members?: Change[];
}
