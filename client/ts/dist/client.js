import { Calls } from "./calls.js";
import { resolveDates } from "./dates.js";
import { ChatError } from "./errors.js";
import { Feed } from "./feed.js";
import { History } from "./history.js";
import { isOtherCluster, newID, randomHex, serviceTime } from "./ids.js";
import { Link } from "./link.js";
import { Marks } from "./marks.js";
import { conversationOf, isPrivate } from "./message.js";
import { Outbox } from "./outbox.js";
import { Presence } from "./presence.js";
import { tell } from "./retry.js";
import { MemoryStorage } from "./storage.js";
import { Subscription } from "./subscription.js";
const subscriptionsMax = 1000; // of one connection, as a node takes
const ackedMax = 256; // messages that are kept in case the service loses them
const tabEndsWithin = 1000;
/** One session of one user. All that it sends and receives goes over one connection at a time. */
export class Client {
    /** Jumps in the numbers of entries that were seen, and closed by reading again. */
    gaps = 0;
    /** Whether every subscription and feed has all that the node knows. */
    current = false;
    /** Whose numbers the client has; "" while the nodes name none. A program that has kept numbers sets their cluster before the first welcome. */
    cluster;
    /** What seals and opens private conversations, as the option `sealed` gives it. */
    sealed;
    user; // "" until a node has said it
    storage;
    listeners = new Map();
    subscriptions = new Map();
    feeds = new Set();
    histories = new Map();
    calls;
    outgoing;
    marks;
    presence;
    link;
    acked = [];
    adopting;
    constructor(urls, options) {
        const { session, device, storage, sealed, requestWithin = 60_000, sendWithin = 24 * 3600_000 } = options;
        this.user = options.user ?? session?.user ?? "";
        this.storage = storage ?? new MemoryStorage();
        const token = options.token ?? ((refused) => session.token(refused));
        if (!options.token && !session)
            throw new ChatError("invalid", "the token or session option is required");
        const WebSocket = options.WebSocket ?? globalThis.WebSocket;
        if (!WebSocket)
            throw new ChatError("invalid", "WebSocket is not available: pass the class from the ws package as the WebSocket option");
        let sealer;
        this.sealed = async () => {
            if (!sealed)
                throw new ChatError("invalid", "private conversations require the sealed option");
            return (sealer ??= sealed(this)).catch((error) => {
                sealer = undefined;
                throw error;
            });
        };
        const write = (object, answer) => this.link.write(object, answer);
        this.calls = new Calls(write, requestWithin);
        this.outgoing = new Outbox(write, (message) => this.sent(message), storage, sendWithin, this.sealed, () => this.cluster);
        this.marks = new Marks((marks) => this.request({ type: "mark", marks }));
        const told = (users) => this.emit("presence", users);
        this.presence = new Presence(write, { presence: told, typing: (typing) => this.emit("typing", typing) });
        const hello = { device: device === null ? undefined : (device ?? `js-${randomHex(8)}`), sealed: sealed && true };
        const source = typeof token === "function" ? token : () => token;
        this.link = new Link({ urls, hello, token: source, WebSocket, user: () => this.user, sending: () => this.outgoing.sending }, {
            connected: (welcome) => this.connected(welcome),
            disconnected: () => this.disconnected(),
            stopped: (error) => {
                this.disconnected();
                this.calls.stop(error);
                this.outgoing.stop(error);
            },
            hidden: () => this.marks.flush(),
            frame: (frame) => this.take(frame),
            state: (state) => this.emit("state", state),
        });
        if (this.user)
            void this.outgoing.load(this.user);
        if (storage)
            globalThis.addEventListener?.("focus", this.focused);
    }
    /** Another tab may have been closed: what it has left is sent here. */
    focused = () => {
        clearTimeout(this.adopting);
        this.adopting = setTimeout(() => this.user && void this.outgoing.load(this.user), tabEndsWithin);
    };
    /** What the node of the present or last connection said. */
    get welcome() {
        return this.link.welcome;
    }
    get state() {
        return this.link.state;
    }
    /** Calls listener at each event, until the function that it returns is called. */
    on(event, listener) {
        const set = this.listeners.get(event) ?? new Set();
        this.listeners.set(event, set.add(listener));
        return () => void set.delete(listener);
    }
    /**
     * Appends a message and says where. Messages of one client to a conversation are appended in
     * the order of the calls, each once, whatever happens to connections and nodes.
     */
    send(message) {
        try {
            this.presence.sent(conversationOf(message, this.user));
            const sent = this.outgoing.send(message);
            this.link.leave(); // who writes does not wait
            return sent;
        }
        catch (error) {
            return Promise.reject(error);
        }
    }
    /** What the service does not have yet, and what failed, in the order of the calls. */
    outbox(conv) {
        return this.outgoing.list(conv);
    }
    /** Sends a failed message of the outbox again. */
    retry(id) {
        this.outgoing.retry(id);
        this.link.leave();
    }
    /** Takes a message out of the outbox; false when it is on its way and may be appended. */
    discard(id) {
        return this.outgoing.discard(id);
    }
    /** Delivers the entries of a conversation in order, each once. */
    subscribe(conv, options = {}) {
        if (this.subscriptions.has(conv))
            throw new ChatError("exists", `already subscribed to ${conv}: close that subscription first`);
        if (this.subscriptions.size >= subscriptionsMax)
            throw new ChatError("busy", `too many subscriptions (limit: ${subscriptionsMax})`);
        const changed = (gap) => {
            if (gap)
                this.gaps++;
            this.look();
        };
        const left = () => {
            this.subscriptions.delete(conv);
            this.look();
        };
        const subscription = new Subscription(conv, options, (o, answer) => this.link.write(o, answer), changed, left, this.sealed);
        this.subscriptions.set(conv, subscription);
        if (this.state.phase === "online")
            subscription.open();
        this.look();
        return subscription;
    }
    /** Follows the list of the user's conversations. */
    follow(options = {}) {
        const feed = new Feed(options, (query) => this.feed(query), () => this.look(), () => this.feeds.delete(feed));
        this.feeds.add(feed);
        if (this.state.phase === "online")
            void feed.read();
        this.look();
        return feed;
    }
    /** Reads a page of the user's conversations, the newest first. */
    async feed(query = {}) {
        const page = await this.request({ type: "feed", ...query });
        page.pages &&= page.pages.filter(({ conv }) => !isPrivate(conv)); // a list does not wait for keys
        return page;
    }
    /** Reads a page of a conversation: the newest entries, or those before, after or around a seq. */
    history(conv, options = {}) {
        return this.request({ type: "history", conv, ...options });
    }
    /**
     * Checks a conversation against what this device knows of it, and what its subscription brings.
     * `changed` is called when the state is another one.
     */
    verify(conv, changed) {
        if (this.histories.has(conv))
            throw new ChatError("exists", `${conv} is already being verified: close that History first`);
        const left = () => this.histories.delete(conv);
        const history = new History(conv, this, this.storage, () => `history/${this.user}/${conv}`, changed, left);
        this.histories.set(conv, history);
        void history.start();
        return history;
    }
    async info(conv) {
        const info = await this.request({ type: "info", conv });
        this.histories.get(conv)?.claim({ size: info.head, root: info.root });
        return info;
    }
    proof(conv, of) {
        return this.request({ type: "proof", conv, ...of });
    }
    /**
     * Finds messages by words, the newest first. `text` may also have "phrases", `from:USER`, `after:DATE` and
     * `before:DATE`. Dates are days in `zone`, such as "Europe/Berlin", by default this device's. Needs the feature `search`.
     * With `prefix` a word may be the beginning of one, where the service has the feature `prefix`.
     */
    search(text, { zone, ...options } = {}) {
        return this.find({ ...resolveDates(text, zone), ...options });
    }
    /** Finds what mentions the user, the newest first. Needs the feature `search`. */
    mentions(options = {}) {
        return this.find({ mentions: true, ...options });
    }
    /** Says how far the user has read. Calls are gathered and written once a second, and when the page is hidden. */
    mark(mark) {
        this.marks.add(mark);
    }
    /** Resolves when the service has all marks so far. Wait for it before setting `marked_unread`, which a later mark ends. */
    marksStored() {
        return this.marks.stored();
    }
    /**
     * Names the users whose presence is shown, of a conversation, or without one of direct conversations
     * and those who have the user as a contact. It replaces the users named before; `presenceOf` and the event tell about them.
     */
    watch(users, conv) {
        this.presence.watch(users, conv);
    }
    presenceOf(user) {
        return this.presence.of(user);
    }
    /** What others see of this device. */
    setPresence(state) {
        this.presence.set(state);
    }
    /** Says that the user writes. Call it at every key. */
    typing(conv) {
        this.presence.typing(conv);
    }
    create(options) {
        return this.request({ type: "create", conv: `g-${randomHex(10)}`, id: newID(), ...options });
    }
    members(conv, changes) {
        return this.request({ type: "members", conv, id: newID(), changes });
    }
    alter(conv, changes) {
        return this.request({ type: "alter", conv, id: newID(), ...changes });
    }
    /** Deletes a group or channel for all its members, for ever. Takes an owner. */
    deleteConversation(conv) {
        return this.request({ type: "delete", conv, id: newID() });
    }
    /** Gives an own message another text, and other mentions if these are given. This and the next three need the feature `messages`. */
    edit(conv, target, text, mentions) {
        return this.request({ type: "edit", conv, id: newID(), target, text, ...(mentions && { mentions }) });
    }
    /** Deletes the text of a message for everybody. */
    erase(conv, target) {
        return this.request({ type: "erase", conv, id: newID(), target });
    }
    /** Sets the user's reaction to a message, an emoji; an empty one takes it back. */
    react(conv, target, emoji) {
        return this.request({ type: "react", conv, id: newID(), target, text: emoji });
    }
    /** Puts a message among those that all see as important, or takes it away. */
    pin(conv, target, pinned = true) {
        return this.request({ type: pinned ? "pin" : "unpin", conv, id: newID(), target });
    }
    invite(conv, options = {}) {
        return this.request({ type: "invite", conv, code: randomHex(16), ...options });
    }
    accept(conv, code) {
        return this.request({ type: "accept", conv, id: newID(), code });
    }
    /** Sends any request of the protocol and gives its answer, over any number of connections. */
    async request(request) {
        return isPrivate(request["conv"]) ? (await this.sealed()).answer(request) : this.ask(request);
    }
    /** Like `request`, but nothing is sealed or opened: the service gets and gives what stands there. */
    async ask(request) {
        const { phase, error } = this.state;
        if (phase === "closed" || phase === "stopped")
            throw error;
        return (await this.calls.ask(request));
    }
    /** Now by the service's clock, in Unix milliseconds. */
    now() {
        return serviceTime();
    }
    /** Waits for a connection; throws when none can come about. */
    ready() {
        return new Promise((resolve, reject) => {
            const look = ({ phase, error }) => {
                if (phase === "connecting")
                    return;
                off();
                if (phase === "online")
                    resolve(this.welcome);
                else
                    reject(error);
            };
            const off = this.on("state", look);
            look(this.state);
        });
    }
    /** Connects now, also after the client has stopped; with a connection it asks for a sign of life. */
    reconnect() {
        this.link.reconnect();
    }
    /** Ends everything. What the outbox has stays in the storage. */
    close() {
        const error = new ChatError("canceled", "the client is closed");
        globalThis.removeEventListener?.("focus", this.focused);
        clearTimeout(this.adopting);
        this.marks.flush();
        this.link.close();
        this.calls.stop(error);
        this.presence.disconnected();
        this.outgoing.close();
        for (const subscription of [...this.subscriptions.values()])
            subscription.close();
        for (const feed of [...this.feeds])
            feed.close();
        for (const history of [...this.histories.values()])
            history.close();
    }
    /** The service cannot search a private conversation, so it could only have made up a hit there. */
    async find(query) {
        const found = await this.request({ type: "search", ...query });
        found.hits &&= found.hits.filter(({ conv }) => !isPrivate(conv) || conv === query["conv"]);
        return found;
    }
    emit(event, value) {
        for (const listener of [...(this.listeners.get(event) ?? [])])
            tell(listener, value);
    }
    sent(message) {
        const { conv = "", ack } = message;
        if (ack)
            this.histories.get(conv)?.claim({ size: ack.size ?? ack.seq, root: ack.root });
        if (ack && this.acked.push(message) > ackedMax)
            this.acked.shift();
        this.emit("outbox", message);
    }
    connected(welcome) {
        this.user = welcome.user;
        const was = this.cluster;
        const now = (this.cluster = welcome.cluster ?? was ?? "");
        if (isOtherCluster(was, now))
            this.restored(now);
        if (welcome.features?.includes("presence"))
            this.presence.connected(); // first, or a waiting mark would show an invisible user
        this.calls.connected();
        this.outgoing.connected();
        void this.outgoing.load(welcome.user);
        for (const subscription of this.subscriptions.values())
            subscription.open();
        for (const feed of this.feeds)
            void feed.read();
        for (const history of this.histories.values())
            if (history.state !== "verified")
                void history.start();
        this.look();
    }
    /** Subscriptions stay closed until their conversations are compared. */
    restored(cluster) {
        this.marks.flush();
        this.calls.restored();
        this.outgoing.restored();
        for (const feed of this.feeds)
            feed.restored();
        for (const history of this.histories.values())
            void history.start();
        const doubted = [...this.subscriptions.values()].filter((one) => one.seen && ++one.doubts);
        const sent = this.acked.splice(0);
        import("./rewind.js").then(({ compare }) => compare(this, doubted, sent, (rewind) => this.emit("rewound", rewind)), () => doubted.forEach((one) => one.settle(0)));
        this.emit("restored", cluster);
    }
    disconnected() {
        this.calls.disconnected();
        this.presence.disconnected();
        this.outgoing.disconnected();
        for (const subscription of this.subscriptions.values())
            subscription.disconnected();
        for (const feed of this.feeds)
            feed.disconnected();
        this.look();
    }
    take(frame) {
        const conv = String(frame.conv);
        const subscription = this.subscriptions.get(conv);
        if (frame.type === "entries") {
            const entries = frame["entries"];
            for (const { sender } of entries)
                this.presence.wrote(conv, sender);
            subscription?.take(entries, Number(frame["head"]) || 0);
            this.histories.get(conv)?.take(entries);
        }
        else if (frame.type === "skip") {
            subscription?.skip(Number(frame["from"]), Number(frame["to"]));
        }
        else if (frame.type === "marks") {
            subscription?.takeMarks(frame["marks"]);
        }
        else if (frame.type === "unsubscribed") {
            subscription?.unsubscribed(frame);
        }
        else if (frame.type === "feed") {
            for (const feed of this.feeds)
                feed.push(frame);
        }
        else if (frame.type === "presence" || frame.type === "typing") {
            this.presence.take(frame);
        }
        else {
            this.emit("frame", frame);
        }
    }
    look() {
        const parts = [...this.subscriptions.values(), ...this.feeds];
        const current = this.state.phase === "online" && parts.every((part) => part.current);
        if (current === this.current)
            return;
        this.current = current;
        this.emit("current", current);
    }
}
