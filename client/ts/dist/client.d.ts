import { Feed, type FeedOptions } from "./feed.js";
import { History } from "./history.js";
import { type State } from "./link.js";
import { type Message, type Outgoing } from "./message.js";
import type { Nodes } from "./nodes.js";
import type { CreateOptions, Events, HistoryOptions, Options } from "./options.js";
import { type PresenceState } from "./presence.js";
import type { Ack, Change, FeedPage, Found, Info, Invitation, Mark, Page, Proof, Role, Settings, Welcome } from "./protocol.js";
import type { Sealer } from "./sealer.js";
import { Subscription, type SubscribeOptions } from "./subscription.js";
export type { CreateOptions, Events, HistoryOptions, Options };
/** One session of one user. All that it sends and receives goes over one connection at a time. */
export declare class Client<S extends Sealer = Sealer> {
    /** Jumps in the numbers of entries that were seen, and closed by reading again. */
    gaps: number;
    /** Whether every subscription and feed has all that the node knows. */
    current: boolean;
    /** Whose numbers the client has; "" while the nodes name none. A program that has kept numbers sets their cluster before the first welcome. */
    cluster: string | undefined;
    /** What seals and opens private conversations, as the option `sealed` gives it. */
    readonly sealed: () => Promise<S>;
    private user;
    private readonly storage;
    private readonly listeners;
    private readonly subscriptions;
    private readonly feeds;
    private readonly histories;
    private readonly calls;
    private readonly outgoing;
    private readonly marks;
    private readonly presence;
    private readonly link;
    private readonly acked;
    private adopting;
    constructor(urls: string[] | Nodes, options: Options<S>);
    /** Another tab may have been closed: what it has left is sent here. */
    private readonly focused;
    /** What the node of the present or last connection said. */
    get welcome(): Welcome | undefined;
    get state(): State;
    /** Calls listener at each event, until the function that it returns is called. */
    on<E extends keyof Events>(event: E, listener: (event: Events[E]) => void): () => void;
    /**
     * Appends a message and says where. Messages of one client to a conversation are appended in
     * the order of the calls, each once, whatever happens to connections and nodes.
     */
    send(message: Message): Promise<Ack>;
    /** What the service does not have yet, and what failed, in the order of the calls. */
    outbox(conv?: string): Outgoing[];
    /** Sends a failed message of the outbox again. */
    retry(id: string): void;
    /** Takes a message out of the outbox; false when it is on its way and may be appended. */
    discard(id: string): boolean;
    /** Delivers the entries of a conversation in order, each once. */
    subscribe(conv: string, options?: SubscribeOptions): Subscription;
    /** Follows the list of the user's conversations. */
    follow(options?: FeedOptions): Feed;
    /** Reads a page of the user's conversations, the newest first. */
    feed(query?: {
        token?: string;
        before?: string;
        limit?: number;
        first?: number;
        entries?: number;
    }): Promise<FeedPage>;
    /** Reads a page of a conversation: the newest entries, or those before, after or around a seq. */
    history(conv: string, options?: HistoryOptions): Promise<Page>;
    /**
     * Checks a conversation against what this device knows of it, and what its subscription brings.
     * `changed` is called when the state is another one.
     */
    verify(conv: string, changed?: () => void): History;
    info(conv: string): Promise<Info>;
    proof(conv: string, of: {
        seq?: number;
        from_size?: number;
        size?: number;
    }): Promise<Proof>;
    /**
     * Finds messages by words, the newest first. `text` may also have "phrases", `from:USER`, `after:DATE` and
     * `before:DATE`. Dates are days in `zone`, such as "Europe/Berlin", by default this device's. Needs the feature `search`.
     * With `prefix` a word may be the beginning of one, where the service has the feature `prefix`.
     */
    search(text: string, { zone, ...options }?: {
        conv?: string;
        limit?: number;
        before?: string;
        zone?: string;
        prefix?: boolean;
    }): Promise<Found>;
    /** Finds what mentions the user, the newest first. Needs the feature `search`. */
    mentions(options?: {
        conv?: string;
        limit?: number;
        before?: string;
    }): Promise<Found>;
    /** Says how far the user has read. Calls are gathered and written once a second, and when the page is hidden. */
    mark(mark: Mark): void;
    /** Resolves when the service has all marks so far. Wait for it before setting `marked_unread`, which a later mark ends. */
    marksStored(): Promise<void>;
    /**
     * Names the users whose presence is shown, of a conversation, or without one of direct conversations
     * and those who have the user as a contact. It replaces the users named before; `presenceOf` and the event tell about them.
     */
    watch(users: string[], conv?: string): void;
    presenceOf(user: string): PresenceState;
    /** What others see of this device. */
    setPresence(state: "online" | "idle" | "offline" | "invisible"): void;
    /** Says that the user writes. Call it at every key. */
    typing(conv: string): void;
    create(options: CreateOptions): Promise<Ack>;
    members(conv: string, changes: Change[]): Promise<Ack>;
    alter(conv: string, changes: Settings): Promise<Ack>;
    /** Deletes a group or channel for all its members, for ever. Takes an owner. */
    deleteConversation(conv: string): Promise<Ack>;
    /** Gives an own message another text, and other mentions if these are given. This and the next three need the feature `messages`. */
    edit(conv: string, target: number, text: string, mentions?: string[]): Promise<Ack>;
    /** Deletes the text of a message for everybody. */
    erase(conv: string, target: number): Promise<Ack>;
    /** Sets the user's reaction to a message, an emoji; an empty one takes it back. */
    react(conv: string, target: number, emoji: string): Promise<Ack>;
    /** Puts a message among those that all see as important, or takes it away. */
    pin(conv: string, target: number, pinned?: boolean): Promise<Ack>;
    invite(conv: string, options?: {
        role?: Role;
        uses?: number;
        expires?: number;
        code?: string;
    }): Promise<Invitation>;
    accept(conv: string, code: string): Promise<Ack>;
    /** Sends any request of the protocol and gives its answer, over any number of connections. */
    request<T>(request: {
        type: string;
    } & Record<string, unknown>): Promise<T>;
    /** Like `request`, but nothing is sealed or opened: the service gets and gives what stands there. */
    ask<T>(request: {
        type: string;
    } & Record<string, unknown>): Promise<T>;
    /** Now by the service's clock, in Unix milliseconds. */
    now(): number;
    /** Waits for a connection; throws when none can come about. */
    ready(): Promise<Welcome>;
    /** Connects now, also after the client has stopped; with a connection it asks for a sign of life. */
    reconnect(): void;
    /** Ends everything. What the outbox has stays in the storage. */
    close(): void;
    /** The service cannot search a private conversation, so it could only have made up a hit there. */
    private find;
    private emit;
    private sent;
    private connected;
    /** Subscriptions stay closed until their conversations are compared. */
    private restored;
    private disconnected;
    private take;
    private look;
}
