import { Feed, type FeedOptions } from "./feed.js";
import { History } from "./history.js";
import type { HttpRequest } from "./http.js";
import { Link, type State } from "./link.js";
import { type Message, type Outgoing, type Revision } from "./message.js";
import { Nodes } from "./nodes.js";
import type { CreateOptions, Events, HistoryOptions, Options } from "./options.js";
import { Outbox } from "./outbox.js";
import { Presence, type PresenceState } from "./presence.js";
import type { Ack, Change, FeedPage, Found, Info, Invitation, Level, Mark, Page, Proof, Role, Settings, Welcome } from "./protocol.js";
import type { Sealer } from "./sealer.js";
import type { SubscribeOptions, Subscription } from "./subscription.js";
export type { CreateOptions, Events, HistoryOptions, Options };
/**
 * A connection to a chatnode cluster for one user. The client reconnects automatically, and queues messages and requests while it is offline. Create one
 * with `connect` or `createClient`.
 *
 * Methods that return a promise reject it with a {@link ChatError}. Some features depend on the server's settings; `welcome.features` lists those that the
 * cluster offers. The server must run release 0.9.0 or later.
 */
export declare class Client<S extends Sealer = Sealer> {
    /** The number of gaps that subscriptions detected in their sequence numbers, and filled by resubscribing. */
    gaps: number;
    /** Whether the client is online and every subscription and feed has caught up with the server. */
    current: boolean;
    /**
     * The ID of the cluster that the client's sequence numbers belong to, or "" if the server reports none. An application that caches sequence numbers
     * should store this value, and set it before the first connection so that the client detects a restore from backup.
     */
    cluster: string | undefined;
    /** Returns the end-to-end encryption module from the `sealed` option, and loads it on first use. */
    readonly sealed: () => Promise<S>;
    /** The nodes that HTTP requests go to. */
    readonly nodes: Nodes;
    private readonly userID;
    private readonly session;
    private readonly storage;
    private readonly listeners;
    private readonly subscriptions;
    private readonly feeds;
    private readonly histories;
    private readonly proven;
    private readonly requests;
    private readonly outgoing;
    private readonly marks;
    /** @internal */
    readonly presence: Presence;
    /** @internal */
    readonly link: Link;
    /** @internal */
    remembered: Welcome | undefined;
    private readonly acked;
    private adopting;
    /** `createClient` passes its own kind of outbox. The client then waits for {@link start}. */
    constructor(urls: string[] | Nodes, options: Options<S>, outbox?: (...args: ConstructorParameters<typeof Outbox>) => Outbox);
    /** Starts connecting. A client from `connect` has already started. It has no effect on a running or closed client. */
    start(): void;
    /** Disconnects until {@link start}, for example while an application is in the background. Messages, requests and subscriptions wait. */
    stop(): void;
    /** When this tab gets the focus, it takes over any unsent messages from tabs that have been closed. */
    private readonly focused;
    /** The handshake response of the current or most recent connection, with the user ID and the server's features and limits. */
    get welcome(): Welcome | undefined;
    /** Like `welcome`, but a client with an offline cache returns the stored one until it has connected. */
    get known(): Welcome | undefined;
    /** Returns whether the cluster offers a feature, as far as is {@link known}. */
    has(feature: string): boolean;
    /** The user's ID. It is empty until the options or the server provide it. */
    get user(): string;
    /** This device's ID. It is empty until the client has connected. */
    get device(): string;
    /** The current state of the connection. The `state` event reports changes. */
    get state(): State;
    /** Adds a listener for one of the {@link Events}, and returns a function that removes it. */
    on<E extends keyof Events>(event: E, listener: (event: Events[E]) => void): () => void;
    /**
     * Sends a message, and resolves when the server has stored it. Messages from one client to one conversation are stored exactly once and in the order of
     * the calls, even if connections or nodes fail.
     *
     * @example
     * ```ts
     * const ack = await chat.send({ conv: "tea", text: "Hello" });
     * await chat.send({ conv: "tea", text: "This is a reply", target: ack.seq });
     * await chat.send({ to: "bob", text: "This is a direct message" });
     * ```
     */
    send(message: Message): Promise<Ack>;
    /** Returns the unsent and failed messages in the order of the calls, optionally for one conversation only. */
    outbox(conv?: string): Outgoing[];
    /** Resends the failed message with the given ID from the outbox. */
    retry(id: string): void;
    /** Removes a message from the outbox. Returns false if it is not there, or if it was already transmitted and may still be stored. */
    discard(id: string): boolean;
    /**
     * Subscribes to a conversation. The subscription delivers each entry once and in order. A client can have only one subscription per conversation,
     * apart from those with the option `shared` and those of timelines.
     *
     * @example
     * ```ts
     * for await (const entry of chat.subscribe("tea", { from: 1 })) {
     *   if (entry.type === "message") console.log(entry.sender, entry.text);
     * }
     * ```
     */
    subscribe(conv: string, options?: SubscribeOptions): Subscription;
    /**
     * Returns the user's conversation list (the feed), and keeps it up to date until it is closed.
     *
     * @example
     * ```ts
     * const feed = chat.follow({
     *   changed: (rows) => rows.forEach((row) => console.log(row.conv, row.unread)),
     * });
     * ```
     */
    follow(options?: FeedOptions): Feed;
    /** Reads one page of the user's conversation list, most recently active first. Use {@link follow} for live updates. */
    feed(query?: {
        token?: string;
        before?: string;
        limit?: number;
        first?: number;
        entries?: number;
        last?: boolean;
        filter?: FeedOptions["filter"];
    }): Promise<FeedPage>;
    /**
     * Reads one page of a conversation's history: the latest entries, or those before, after or around a sequence number.
     *
     * @example
     * ```ts
     * const latest = await chat.history("tea", { limit: 50 });
     * const older = await chat.history("tea", { before: latest.entries[0].seq, limit: 50 });
     * ```
     */
    history(conv: string, options?: HistoryOptions): Promise<Page>;
    /**
     * Starts verifying with Merkle proofs that a conversation's history extends what this device has seen before. New entries from the conversation's
     * subscription are verified too. `changed` is called when the verification state changes.
     */
    verify(conv: string, changed?: () => void): History;
    /** Reads a conversation's settings, first 500 members and latest sequence number. */
    info(conv: string, options?: {
        level?: Level;
    }): Promise<Info>;
    /** Requests a Merkle inclusion proof (`seq`) or consistency proof (`from_size`), and returns it without verifying it. */
    proof(conv: string, of: {
        seq?: number;
        from_size?: number;
        size?: number;
        level?: Level;
    }): Promise<Proof>;
    /**
     * Searches the full text of messages, most recent first.
     *
     * `text` may contain words, "quoted phrases", and the operators `from:USER`, `from:me`, `in:CONVERSATION`, `has:link`, `has:file`, `-word`,
     * `after:DATE` and `before:DATE`. Quoted text is never an operator, and the option `operators` has no effect. Dates are in the IANA time zone
     * `zone`, such as "Europe/Berlin"; the default is this device's zone.
     *
     * With `prefix`, words also match as prefixes. Unquoted words match their plurals and other forms in `languages`, such as "de,en".
     * `public` adds the listed channels that the user has not joined.
     */
    search(text: string, { zone, ...options }?: {
        conv?: string;
        limit?: number;
        before?: string;
        zone?: string;
        prefix?: boolean;
        operators?: boolean;
        languages?: string;
        public?: boolean;
    }): Promise<Found>;
    /** Finds the messages that mention the user, most recent first. */
    mentions(options?: {
        conv?: string;
        limit?: number;
        before?: string;
    }): Promise<Found>;
    /** Updates the user's read position in a conversation. Updates are batched, and sent once per second and when the page is hidden. */
    mark(mark: Mark): void;
    /**
     * Resolves when the server has stored all read positions so far. Wait for it before you set `marked_unread`, because a later read position clears that
     * flag.
     */
    marksStored(): Promise<void>;
    /**
     * Watches the presence of the given members of `conv`, replacing the previous list for that conversation. Without `conv`, the users must have a direct
     * conversation with the caller, or have the caller as a contact. Read the states with {@link presenceOf}; the `presence` event reports changes.
     */
    watch(users: string[], conv?: string): void;
    /** Returns the last known presence of a user who was passed to {@link watch}. */
    presenceOf(user: string): PresenceState;
    /** Sets the presence that other users see for this device. The state is kept across reconnects. */
    setPresence(state: "online" | "idle" | "offline" | "invisible"): void;
    /** Sends a typing indicator. Call it on every keystroke; it sends at most one indicator every 3 seconds. */
    typing(conv: string): void;
    /** Creates a group conversation or channel. It generates an ID unless `options.conv` is set. */
    create(options: CreateOptions): Promise<Ack>;
    /**
     * Adds members, changes their roles, or removes them with the role `none`. With `unread`, added members start with the history unread, and are
     * notified of it. That has no effect in private conversations.
     */
    members(conv: string, changes: Change[], options?: {
        unread?: boolean;
    }): Promise<Ack>;
    /** Updates the given settings of a conversation, such as its title. Requires the admin role. */
    alter(conv: string, changes: Settings): Promise<Ack>;
    /** Permanently deletes a group conversation or channel for all members. Requires the owner role. */
    deleteConversation(conv: string): Promise<Ack>;
    /** Replaces the text of one of the user's messages, and its mentions if `mentions` is given. */
    edit(conv: string, target: number, text: string, mentions?: string[]): Promise<Ack>;
    /** Like `edit`, but can also change the message's link preview, content type and custom data. */
    editMessage(conv: string, target: number, content: Revision): Promise<Ack>;
    /** Deletes a message for all members. */
    erase(conv: string, target: number): Promise<Ack>;
    /** Replaces the user's reaction `own` to a message. An empty string removes the latest reaction. */
    react(conv: string, target: number, emoji: string): Promise<Ack>;
    /** Adds a reaction to a message, unless the user already has it, and keeps their others. */
    addReaction(conv: string, target: number, emoji: string): Promise<Ack>;
    /** The opposite of {@link addReaction}. A former member of an encrypted conversation must use {@link react} instead. */
    removeReaction(conv: string, target: number, emoji: string): Promise<Ack>;
    /** Pins a message for all members, or unpins it if `pinned` is false. */
    pin(conv: string, target: number, pinned?: boolean): Promise<Ack>;
    /**
     * Creates an invitation that lets anyone with its code join the conversation. Requires the admin role. New users become guests, unless
     * `guest` is false or the conversation is a public channel.
     */
    invite(conv: string, options?: {
        role?: Role;
        uses?: number;
        expires?: number;
        code?: string;
        guest?: boolean;
    }): Promise<Invitation>;
    /** Joins a conversation with an invitation code. */
    accept(conv: string, code: string): Promise<Ack>;
    /**
     * Sends any request of the WebSocket API and returns its response, retrying across reconnects. Requests for a private conversation are encrypted, and
     * their responses are decrypted. See docs/reference/websocket-api.md.
     */
    request<T>(request: {
        type: string;
    } & Record<string, unknown>): Promise<T>;
    /** Like {@link request}, but never encrypts the request or decrypts the response. */
    ask<T>(request: {
        type: string;
    } & Record<string, unknown>): Promise<T>;
    /**
     * Calls a route of the HTTP API as this user, and returns the parsed JSON response. With this method, a client can take the place of a
     * `Session` in functions such as `profiles` and `setStatus`.
     */
    http<T>(method: string, path: string, body?: unknown, request?: HttpRequest): Promise<T>;
    /** Returns the client's access token. Set `refused` to get another one after a rejection. Rejects if the token is another user's. */
    token(refused?: boolean): Promise<string>;
    /** Returns the current time according to the server's clock, in Unix milliseconds. */
    now(): number;
    /** Resolves when the client is connected. Rejects if the client is closed or has stopped after a permanent error. */
    ready(): Promise<Welcome>;
    /** Reconnects immediately, even after a permanent error. If the client is connected, it pings the server instead. */
    reconnect(): void;
    /** Closes the connection, and all subscriptions and feeds. Unsent messages remain in the storage. */
    close(): void;
    /** Runs a search and drops hits in other private conversations. The server cannot search those, so such hits must be forged. */
    private find;
    private emit;
    private sent;
    private connected;
    /** Handles a restore from backup. Subscriptions stay closed until their histories have been compared with the server's. */
    private restored;
    private disconnected;
    private take;
    private look;
}
