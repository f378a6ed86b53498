import { asChatError, ChatError } from "./errors.js";
import { Feed, type FeedOptions } from "./feed.js";
import { History } from "./history.js";
import type { HttpRequest } from "./http.js";
import { isOtherCluster, newID, randomHex, serviceTime } from "./ids.js";
import { Link, tokenWithin, type State } from "./link.js";
import { Marks } from "./marks.js";
import type { Tree } from "./merkle.js";
import { conversationOf, isPrivate, type Message, type Outgoing, type Revision } from "./message.js";
import { Nodes } from "./nodes.js";
import type { CreateOptions, Events, HistoryOptions, Options } from "./options.js";
import { Outbox } from "./outbox.js";
import { Presence, type PresenceState } from "./presence.js";
import type { Ack, Change, Entry, FeedPage, Found, Frame, Info, Invitation, Level, Mark, Page, Proof, Receipt, Role, Settings, Welcome } from "./protocol.js";
import { Requests } from "./requests.js";
import { tell, withTimeout, type Timer } from "./retry.js";
import type { Sealer } from "./sealer.js";
import type { SocketClass, Write } from "./socket.js";
import { MemoryStorage, type Storage } from "./storage.js";
import type { SubscribeOptions, Subscription } from "./subscription.js";
import { Subscriptions } from "./subscriptions.js";
import { isBoundToDevice } from "./tokens.js";

export type { CreateOptions, Events, HistoryOptions, Options };

const ackedMax = 256; // acknowledged messages kept in case a restore loses them
const tabEndsWithin = 1000;

/**
 * A connection to a chatnode cluster for one user. The client reconnects automatically, and queues messages and requests while it is offline. Create one
 * with `connect` or `createClient`.
 *
 * Methods that return a promise reject it with a {@link ChatError}. Some features depend on the server's settings; `welcome.features` lists those that the
 * cluster offers. The server must run release 0.9.0 or later.
 */
export class Client<S extends Sealer = Sealer> {
  /** The number of gaps that subscriptions detected in their sequence numbers, and filled by resubscribing. */
  gaps = 0;
  /** Whether the client is online and every subscription and feed has caught up with the server. */
  current = false;
  /**
   * The ID of the cluster that the client's sequence numbers belong to, or "" if the server reports none. An application that caches sequence numbers
   * should store this value, and set it before the first connection so that the client detects a restore from backup.
   */
  cluster: string | undefined;
  /** Returns the end-to-end encryption module from the `sealed` option, and loads it on first use. */
  readonly sealed: () => Promise<S>;

  /** The nodes that HTTP requests go to. */
  readonly nodes: Nodes;

  private readonly userID: string;
  private readonly session: Options["session"]; // set if it supplies the tokens
  private readonly storage: Storage;
  private readonly listeners = new Map<keyof Events, Set<(event: never) => void>>();
  private readonly subscriptions: Subscriptions;
  private readonly feeds = new Set<Feed>();
  private readonly histories = new Map<string, History>();
  private readonly proven = new Map<string, Tree>();
  private readonly requests: Requests;
  private readonly outgoing: Outbox;
  private readonly marks: Marks;
  /** @internal */
  readonly presence: Presence;
  /** @internal */
  readonly link: Link;
  /** @internal */
  remembered: Welcome | undefined;
  private readonly acked: Outgoing[] = [];
  private adopting: Timer;

  /** `createClient` passes its own kind of outbox. The client then waits for {@link start}. */
  constructor(urls: string[] | Nodes, options: Options<S>, outbox?: (...args: ConstructorParameters<typeof Outbox>) => Outbox) {
    const { session, device, storage, sealed, requestWithin = 60_000, sendWithin = 24 * 3600_000 } = options;
    this.userID = options.user ?? session?.user ?? "";
    this.session = options.token ? undefined : session;
    this.nodes = urls instanceof Nodes ? urls : new Nodes(urls.map((url) => url.replace(/\/v1\/ws$/, "")), { discover: false });
    this.storage = storage ?? new MemoryStorage();
    const token = options.token ?? ((refused: boolean) => session!.token(refused));
    if (!options.token && !session) throw new ChatError("invalid", "the token or session option is required");
    const WebSocket = options.WebSocket ?? (globalThis.WebSocket as SocketClass);
    let sealer: Promise<S> | undefined;
    this.sealed = async () => {
      if (!sealed) throw new ChatError("invalid", "encrypted conversations require the sealed option");
      return (sealer ??= sealed(this)).catch((error) => {
        sealer = undefined;
        throw error;
      });
    };
    // Without keep_unread, a node of release 0.9.0 marks the conversation as read.
    const write: Write = (object, answer) => this.link.write(object.type === "send" ? { ...object, keep_unread: true } : object, answer);
    this.requests = new Requests(write, requestWithin);
    const discarded = (message: Outgoing) => this.emit("discarded", message);
    const sent = (message: Outgoing) => this.sent(message);
    const args = [write, sent, storage, sendWithin, this.sealed, () => this.cluster, discarded, options.storeDecrypted] as const;
    this.outgoing = outbox?.(...args) ?? new Outbox(...args);
    const progressed = (gap: boolean) => {
      if (gap) this.gaps++;
      this.look();
    };
    this.subscriptions = new Subscriptions(write, progressed, this.sealed);
    this.marks = new Marks((marks) => this.request({ type: "mark", marks }));
    const told = (users: string[]) => this.emit("presence", users);
    this.presence = new Presence(write, { presence: told, typing: (typing) => this.emit("typing", typing) });
    const generated = `js-${randomHex(8)}`;
    const hello = (bearer: string) => ({ device: device ?? (device === null || isBoundToDevice(bearer) ? undefined : generated), sealed: sealed && true });
    const source = typeof token === "function" ? token : () => token;
    this.link = new Link({ urls, hello, token: source, WebSocket, user: this.userID, sending: () => this.outgoing.sending }, {
      connected: (welcome) => this.connected(welcome),
      disconnected: () => this.disconnected(),
      stopped: (error) => {
        this.disconnected();
        this.requests.stop(error);
        this.outgoing.stop(error);
      },
      hidden: () => this.marks.flush(),
      frame: (frame) => this.take(frame),
      state: (state) => this.emit("state", state),
    });
    if (!outbox) this.start();
  }

  /** Starts connecting. A client from `connect` has already started. It has no effect on a running or closed client. */
  start(): void {
    if (!this.link.options.WebSocket) throw new ChatError("invalid", "WebSocket is not available: pass the class from the ws package as the WebSocket option");
    if (this.state.phase === "closed") return;
    this.outgoing.start();
    this.link.start();
    if (this.user) void this.outgoing.load(this.user);
    globalThis.addEventListener?.("focus", this.focused);
  }

  /** Disconnects until {@link start}, for example while an application is in the background. Messages, requests and subscriptions wait. */
  stop(): void {
    globalThis.removeEventListener?.("focus", this.focused);
    clearTimeout(this.adopting);
    this.marks.flush();
    this.link.stop();
    this.outgoing.pause();
  }

  /** When this tab gets the focus, it takes over any unsent messages from tabs that have been closed. */
  private readonly focused = (): void => {
    clearTimeout(this.adopting);
    this.adopting = setTimeout(() => this.user && void this.outgoing.load(this.user), tabEndsWithin);
  };

  /** The handshake response of the current or most recent connection, with the user ID and the server's features and limits. */
  get welcome(): Welcome | undefined {
    return this.link.welcome;
  }

  /** Like `welcome`, but a client with an offline cache returns the stored one until it has connected. */
  get known(): Welcome | undefined {
    return this.welcome ?? this.remembered;
  }

  /** Returns whether the cluster offers a feature, as far as is {@link known}. */
  has(feature: string): boolean {
    return !!this.known?.features?.includes(feature);
  }

  /** The user's ID. It is empty until the options or the server provide it. */
  get user(): string {
    return this.welcome?.user ?? this.userID;
  }

  /** This device's ID. It is empty until the client has connected. */
  get device(): string {
    return this.welcome?.device ?? "";
  }

  /** The current state of the connection. The `state` event reports changes. */
  get state(): State {
    return this.link.state;
  }

  /** Adds a listener for one of the {@link Events}, and returns a function that removes it. */
  on<E extends keyof Events>(event: E, listener: (event: Events[E]) => void): () => void {
    const set = this.listeners.get(event) ?? new Set();
    this.listeners.set(event, set.add(listener));
    if (event === "typing") this.presence.hearTyping();
    return () => void set.delete(listener);
  }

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
  send(message: Message): Promise<Ack> {
    try {
      if (this.state.phase === "stopped" && !this.outgoing.durable) throw this.state.error;
      this.presence.sent(conversationOf(message, this.user));
      const sent = this.outgoing.send(message);
      this.link.leave(); // a waiting message ends the failover delay
      return sent;
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /** Returns the unsent and failed messages in the order of the calls, optionally for one conversation only. */
  outbox(conv?: string): Outgoing[] {
    return this.outgoing.list(conv);
  }

  /** Resends the failed message with the given ID from the outbox. */
  retry(id: string): void {
    this.outgoing.retry(id);
    this.link.leave();
  }

  /** Removes a message from the outbox. Returns false if it is not there, or if it was already transmitted and may still be stored. */
  discard(id: string): boolean {
    return this.outgoing.discard(id);
  }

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
  subscribe(conv: string, options: SubscribeOptions = {}): Subscription {
    const subscription = this.subscriptions.add(conv, options);
    if (this.state.phase === "online") subscription.open();
    this.look();
    return subscription;
  }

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
  follow(options: FeedOptions = {}): Feed {
    const feed = new Feed(options, (query) => this.feed(query), () => this.look(), () => this.feeds.delete(feed));
    this.feeds.add(feed);
    if (this.state.phase === "online") void feed.read();
    this.look();
    return feed;
  }

  /** Reads one page of the user's conversation list, most recently active first. Use {@link follow} for live updates. */
  async feed(
    query: { token?: string; before?: string; limit?: number; first?: number; entries?: number; last?: boolean; filter?: FeedOptions["filter"] } = {},
  ): Promise<FeedPage> {
    const page = await this.request<FeedPage>({ type: "feed", ...query });
    page.pages &&= page.pages.filter(({ conv }) => !isPrivate(conv)); // do not delay the list to fetch decryption keys
    return page;
  }

  /**
   * Reads one page of a conversation's history: the latest entries, or those before, after or around a sequence number.
   *
   * @example
   * ```ts
   * const latest = await chat.history("tea", { limit: 50 });
   * const older = await chat.history("tea", { before: latest.entries[0].seq, limit: 50 });
   * ```
   */
  history(conv: string, options: HistoryOptions = {}): Promise<Page> {
    return this.request({ type: "history", conv, ...options });
  }

  /**
   * Starts verifying with Merkle proofs that a conversation's history extends what this device has seen before. New entries from the conversation's
   * subscription are verified too. `changed` is called when the verification state changes.
   */
  verify(conv: string, changed?: () => void): History {
    if (this.histories.has(conv)) throw new ChatError("exists", `${conv} is already being verified: close that History first`);
    const left = () => this.histories.delete(conv);
    const delivered = () => Math.max(0, ...this.subscriptions.of(conv).map(({ next }) => next - 1));
    const history = new History(conv, this, this.storage, () => `history/${this.user}/${conv}`, changed, left, delivered, this.proven);
    this.histories.set(conv, history);
    void history.start();
    return history;
  }

  /** Reads a conversation's settings, first 500 members and latest sequence number. */
  async info(conv: string, options?: { level?: Level }): Promise<Info> {
    const info = await this.request<Info>({ type: "info", conv, level: options?.level });
    this.histories.get(conv)?.claim({ size: info.head, root: info.root });
    return info;
  }

  /** Requests a Merkle inclusion proof (`seq`) or consistency proof (`from_size`), and returns it without verifying it. */
  proof(conv: string, of: { seq?: number; from_size?: number; size?: number; level?: Level }): Promise<Proof> {
    return this.request({ type: "proof", conv, ...of });
  }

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
  async search(
    text: string,
    { zone, ...options }: {
      conv?: string; limit?: number; before?: string; zone?: string; prefix?: boolean; operators?: boolean; languages?: string; public?: boolean;
    } = {},
  ): Promise<Found> {
    const dated = zone || /(before|after):/i.test(text);
    // Without `operators`, a node of release 0.9.0 takes them for words.
    return this.find({ text, ...(dated && (await import("./dates.js")).resolveDates(text, zone)), ...options, operators: true });
  }

  /** Finds the messages that mention the user, most recent first. */
  mentions(options: { conv?: string; limit?: number; before?: string } = {}): Promise<Found> {
    return this.find({ mentions: true, ...options });
  }

  /** Updates the user's read position in a conversation. Updates are batched, and sent once per second and when the page is hidden. */
  mark(mark: Mark): void {
    this.marks.add(mark);
    this.emit("marked", mark);
  }

  /**
   * Resolves when the server has stored all read positions so far. Wait for it before you set `marked_unread`, because a later read position clears that
   * flag.
   */
  marksStored(): Promise<void> {
    return this.marks.stored();
  }

  /**
   * Watches the presence of the given members of `conv`, replacing the previous list for that conversation. Without `conv`, the users must have a direct
   * conversation with the caller, or have the caller as a contact. Read the states with {@link presenceOf}; the `presence` event reports changes.
   */
  watch(users: string[], conv?: string): void {
    this.presence.watch(users, conv);
  }

  /** Returns the last known presence of a user who was passed to {@link watch}. */
  presenceOf(user: string): PresenceState {
    return this.presence.of(user);
  }

  /** Sets the presence that other users see for this device. The state is kept across reconnects. */
  setPresence(state: "online" | "idle" | "offline" | "invisible"): void {
    this.presence.set(state);
  }

  /** Sends a typing indicator. Call it on every keystroke; it sends at most one indicator every 3 seconds. */
  typing(conv: string): void {
    this.presence.typing(conv);
  }

  /** Creates a group conversation or channel. It generates an ID unless `options.conv` is set. */
  create(options: CreateOptions): Promise<Ack> {
    return this.request({ type: "create", conv: `g-${randomHex(10)}`, id: newID(), ...options });
  }

  /**
   * Adds members, changes their roles, or removes them with the role `none`. With `unread`, added members start with the history unread, and are
   * notified of it. That has no effect in private conversations.
   */
  members(conv: string, changes: Change[], options: { unread?: boolean } = {}): Promise<Ack> {
    return this.request({ type: "members", conv, id: newID(), changes, unread: options.unread });
  }

  /** Updates the given settings of a conversation, such as its title. Requires the admin role. */
  alter(conv: string, changes: Settings): Promise<Ack> {
    return this.request({ type: "alter", conv, id: newID(), ...changes });
  }

  /** Permanently deletes a group conversation or channel for all members. Requires the owner role. */
  deleteConversation(conv: string): Promise<Ack> {
    return this.request({ type: "delete", conv, id: newID() });
  }

  /** Replaces the text of one of the user's messages, and its mentions if `mentions` is given. */
  edit(conv: string, target: number, text: string, mentions?: string[]): Promise<Ack> {
    return this.editMessage(conv, target, { text, ...(mentions && { mentions }) });
  }

  /** Like `edit`, but can also change the message's link preview, content type and custom data. */
  editMessage(conv: string, target: number, content: Revision): Promise<Ack> {
    const { text, mentions, preview, content_type, data, more, buttons } = content;
    const link = isPrivate(conv) ? undefined : preview;
    return this.request({ type: "edit", conv, id: newID(), target, text, mentions, preview: link, content_type, data, more, buttons });
  }

  /** Deletes a message for all members. */
  erase(conv: string, target: number): Promise<Ack> {
    return this.request({ type: "erase", conv, id: newID(), target });
  }

  /** Replaces the user's reaction `own` to a message. An empty string removes the latest reaction. */
  react(conv: string, target: number, emoji: string): Promise<Ack> {
    return this.request({ type: "react", conv, id: newID(), target, text: emoji });
  }

  /** Adds a reaction to a message, unless the user already has it, and keeps their others. */
  addReaction(conv: string, target: number, emoji: string): Promise<Ack> {
    return this.request({ type: "react", conv, id: newID(), target, text: emoji, action: "add" });
  }

  /** The opposite of {@link addReaction}. A former member of an encrypted conversation must use {@link react} instead. */
  removeReaction(conv: string, target: number, emoji: string): Promise<Ack> {
    return this.request({ type: "react", conv, id: newID(), target, text: emoji, action: "remove" });
  }

  /** Pins a message for all members, or unpins it if `pinned` is false. */
  pin(conv: string, target: number, pinned = true): Promise<Ack> {
    return this.request({ type: pinned ? "pin" : "unpin", conv, id: newID(), target });
  }

  /**
   * Creates an invitation that lets anyone with its code join the conversation. Requires the admin role. New users become guests, unless
   * `guest` is false or the conversation is a public channel.
   */
  invite(conv: string, options: { role?: Role; uses?: number; expires?: number; code?: string; guest?: boolean } = {}): Promise<Invitation> {
    return this.request({ type: "invite", conv, code: randomHex(16), ...options });
  }

  /** Joins a conversation with an invitation code. */
  accept(conv: string, code: string): Promise<Ack> {
    return this.request({ type: "accept", conv, id: newID(), code });
  }

  /**
   * Sends any request of the WebSocket API and returns its response, retrying across reconnects. Requests for a private conversation are encrypted, and
   * their responses are decrypted. See docs/reference/websocket-api.md.
   */
  async request<T>(request: { type: string } & Record<string, unknown>): Promise<T> {
    return isPrivate(request["conv"]) ? ((await this.sealed()).answer(request) as T) : this.ask(request);
  }

  /** Like {@link request}, but never encrypts the request or decrypts the response. */
  async ask<T>(request: { type: string } & Record<string, unknown>): Promise<T> {
    const { phase, error } = this.state;
    if (phase === "closed" || phase === "stopped") throw error;
    if (/^(set|follow|unfollow)$/.test(request.type)) request = { id: newID(), ...request }; // the same for every retry
    return (await this.requests.ask(request)) as T;
  }

  /**
   * Calls a route of the HTTP API as this user, and returns the parsed JSON response. With this method, a client can take the place of a
   * `Session` in functions such as `profiles` and `setStatus`.
   */
  http<T>(method: string, path: string, body?: unknown, request: HttpRequest = {}): Promise<T> {
    const call = async (refused: boolean) => this.nodes.http<T>(method, path, { body, ...request, token: await this.token(refused) });
    return call(false).catch((error: ChatError) => (error.code === "unauthenticated" ? call(true) : Promise.reject(error)));
  }

  /** Returns the client's access token. Set `refused` to get another one after a rejection. Rejects if the token is another user's. */
  async token(refused = false): Promise<string> {
    const { tokens } = this.link;
    const pending = tokens.get(refused).catch((cause) => Promise.reject(asChatError(cause, "unavailable", "cannot get an access token")));
    const token = await withTimeout(pending, 2 * tokenWithin, "the token function");
    if (token !== tokens.checked) tokens.check(token, (this.session ?? (await this.nodes.http<{ user: string }>("GET", "/v1/me", { token }))).user);
    return token;
  }

  /** Returns the current time according to the server's clock, in Unix milliseconds. */
  now(): number {
    return serviceTime();
  }

  /** Resolves when the client is connected. Rejects if the client is closed or has stopped after a permanent error. */
  ready(): Promise<Welcome> {
    return new Promise((resolve, reject) => {
      const look = ({ phase, error }: State) => {
        if (phase === "connecting") return;
        off();
        if (phase === "online") resolve(this.welcome!);
        else reject(error);
      };
      const off = this.on("state", look);
      look(this.state);
    });
  }

  /** Reconnects immediately, even after a permanent error. If the client is connected, it pings the server instead. */
  reconnect(): void {
    if (this.state.phase === "stopped") this.link.tokens.due = 0;
    this.link.reconnect();
  }

  /** Closes the connection, and all subscriptions and feeds. Unsent messages remain in the storage. */
  close(): void {
    this.marks.flush();
    this.link.close();
    this.stop();
    this.requests.stop(this.state.error!);
    this.presence.disconnected();
    this.outgoing.close();
    for (const subscription of [...this.subscriptions.all]) subscription.close();
    for (const feed of [...this.feeds]) feed.close();
    for (const history of [...this.histories.values()]) history.close();
  }

  /** Runs a search and drops hits in other private conversations. The server cannot search those, so such hits must be forged. */
  private async find(query: Record<string, unknown>): Promise<Found> {
    const found = await this.request<Found>({ type: "search", ...query });
    found.hits &&= found.hits.filter(({ conv }) => !isPrivate(conv) || conv === query["conv"]);
    return found;
  }

  private emit<E extends keyof Events>(event: E, value: Events[E]): void {
    for (const listener of [...(this.listeners.get(event) ?? [])]) tell(listener as (event: Events[E]) => void, value);
  }

  private sent(message: Outgoing): void {
    const { conv = "", ack } = message;
    if (ack) this.histories.get(conv)?.claim({ size: ack.size ?? ack.seq, root: ack.root });
    if (ack && this.acked.push(message) > ackedMax) this.acked.shift();
    this.emit("outbox", message);
  }

  private connected(welcome: Welcome): void {
    const was = this.cluster;
    const now = (this.cluster = welcome.cluster ?? was ?? "");
    if (isOtherCluster(was, now)) this.restored(now);
    this.presence.connected(); // first, or a queued read receipt would reveal an invisible user
    this.requests.connected();
    this.outgoing.connected();
    void this.outgoing.load(welcome.user);
    for (const subscription of this.subscriptions.all) subscription.open();
    for (const feed of this.feeds) void feed.read();
    for (const history of this.histories.values()) if (history.state !== "verified") void history.start();
    this.look();
  }

  /** Handles a restore from backup. Subscriptions stay closed until their histories have been compared with the server's. */
  private restored(cluster: string): void {
    this.marks.flush();
    this.requests.restored();
    this.outgoing.restored();
    for (const feed of this.feeds) feed.restored();
    for (const history of this.histories.values()) void history.start();
    const doubted = [...this.subscriptions.all].filter((one) => one.seen && ++one.doubts);
    const sent = this.acked.splice(0);
    import("./rewind.js").then(
      ({ compare }) => compare(this, doubted, sent, (rewind) => this.emit("rewound", rewind)),
      () => doubted.forEach((one) => one.settle(0)), // cannot compare, so assume that everything was lost
    );
    this.emit("restored", cluster);
  }

  private disconnected(): void {
    this.proven.clear();
    this.requests.disconnected();
    this.presence.disconnected();
    this.outgoing.disconnected();
    for (const subscription of this.subscriptions.all) subscription.disconnected();
    for (const feed of this.feeds) feed.disconnected();
    this.look();
  }

  private take(frame: Frame): void {
    const conv = String(frame.conv);
    const subscriptions = this.subscriptions.of(conv);
    if (frame.type === "entries") {
      const entries = frame["entries"] as Entry[];
      for (const { sender } of entries) this.presence.wrote(conv, sender);
      for (const one of subscriptions) one.take(entries, Number(frame["head"]) || 0);
      this.histories.get(conv)?.take(entries);
    } else if (frame.type === "skip") {
      for (const one of subscriptions) one.skip(Number(frame["from"]), Number(frame["to"]));
    } else if (frame.type === "marks") {
      for (const one of subscriptions) one.takeMarks(frame["marks"] as Receipt[]);
    } else if (frame.type === "unsubscribed") {
      for (const one of subscriptions) one.unsubscribed(frame);
    } else if (frame.type === "feed") {
      for (const feed of this.feeds) feed.push(frame);
    } else if (frame.type === "presence" || frame.type === "typing") {
      this.presence.take(frame);
    } else {
      this.emit("frame", frame);
    }
  }

  private look(): void {
    const parts = [...this.subscriptions.all, ...this.feeds];
    const current = this.state.phase === "online" && parts.every((part) => part.current);
    if (current === this.current) return;
    this.current = current;
    this.emit("current", current);
  }
}
