import { resolveDates } from "../dates.js";
import { ChatError } from "../errors.js";
import { randomHex } from "../ids.js";
import { isPrivate } from "../message.js";
import { jitter, tell } from "../retry.js";
import { userGroupsOf } from "../state/user-groups.js";
import { Account } from "./account.js";
import { isUserID, Refusal } from "./bytes.js";
import { personCode } from "./code.js";
import { askToBeLetIn, awaitDevice } from "./pair.js";
import { isSupported, requireWebCrypto } from "./primitives.js";
import { Recent } from "./recent.js";
import { Room } from "./room.js";
import { search } from "./search.js";
import { forget, loadDevices, Memory, rowOf } from "./store.js";
const textsKept = 20_000;
const feedPagesMax = 50;
/**
 * End-to-end encryption for a `Client`. It encrypts and decrypts private conversations, and manages the user's devices.
 * See docs/guides/end-to-end-encryption.md.
 *
 * @example
 * ```ts
 * import { connect, privateID } from "@chatnode/client";
 * import { BrowserDeviceStore, Sealed } from "@chatnode/client/sealed";
 *
 * const store = new BrowserDeviceStore();
 * const chat = connect(location.origin, { session, sealed: (chat) => Sealed.open(chat, { store, session }) });
 * await (await chat.sealed()).start();
 * await chat.send({ conv: privateID("ann", "bob"), text: "Only Bob can read this" });
 * ```
 */
export class Sealed {
    client;
    options;
    world;
    loading;
    opened = new Recent(textsKept);
    listeners = new Map();
    constructor(client, options) {
        this.client = client;
        this.options = options;
        client.on("restored", () => void this.reset());
        client.on("state", ({ phase }) => phase === "closed" && void this.reset());
    }
    /**
     * Creates the module for a client's `sealed` option. Rejects with `unsupported_version` on a page without HTTPS, in an
     * outdated browser, or on a platform without WebCrypto.
     */
    static async open(client, options) {
        if (await isSupported())
            return new Sealed(client, options);
        requireWebCrypto();
        throw new Refusal("unsupported_version", "this browser is too old for end-to-end encryption: update it");
    }
    /** The encryption state of this device. */
    get state() {
        return this.world?.account.state ?? "starting";
    }
    /** The user's active devices and recovery codes. */
    get devices() {
        return this.world?.account.listed ?? [];
    }
    /** The security events that the user has not dismissed yet. */
    get news() {
        return this.world?.account.news ?? [];
    }
    /** Whether the user has at least one recovery code. */
    get hasRecoveryCode() {
        return this.devices.some(({ kind }) => kind === "recovery");
    }
    /** Adds a listener for one of the {@link SealedEvents}, and returns a function that removes it. */
    on(event, listener) {
        const set = this.listeners.get(event) ?? new Set();
        this.listeners.set(event, set.add(listener));
        return () => void set.delete(listener);
    }
    /**
     * Loads the user's devices and subscribes to changes. If the user has no keys, it creates the first ones, so that other
     * users can add this user to private conversations. Methods that need the keys call it automatically.
     */
    async start() {
        await this.account();
    }
    /**
     * Requests approval of this new device. When an approved device calls {@link awaitDevice}, `code` is called with a code
     * for the user to type there. Resolves once this device is approved.
     */
    async askToBeLetIn({ code, signal }) {
        return askToBeLetIn(await this.account(), this.session(), (digits) => tell(code, digits), signal);
    }
    /** On an approved device, waits up to 15 minutes until a new device calls {@link askToBeLetIn} and shows its code. */
    async awaitDevice({ signal } = {}) {
        return awaitDevice(await this.account(), this.session(), signal);
    }
    /**
     * Generates a recovery code. The code is not stored, so show it to the user. If the user already has two, it replaces
     * the older one.
     */
    async makeRecoveryCode() {
        return (await this.account()).makeRecoveryCode();
    }
    /** Approves this device with a recovery code. */
    async recover(code) {
        return (await this.account()).recover(code);
    }
    /**
     * Removes other devices, and rotates the keys of all private conversations. An interrupted rotation resumes at the next
     * start.
     */
    remove(ids, { progress } = {}) {
        return this.takeOut(ids, false, progress);
    }
    /** Acknowledges a security event, which removes it from {@link news}. */
    async dismiss(news) {
        return (await this.account()).dismiss(news);
    }
    /**
     * Rejects a security event that the user did not cause. For a device approval, it removes the new device, the approving
     * device, and all devices that they approved. For a key reset, it disputes the reset.
     */
    async disown(news, { progress } = {}) {
        if (news.kind === "anew")
            return (await this.account()).deny();
        await this.takeOut([news.device.id, ...(news.by ? [news.by.id] : [])], true, progress);
        await this.dismiss(news);
    }
    /**
     * Resets the user's keys and makes this the only device. It is the last resort for a user who has lost all devices and
     * recovery codes. The user can read each conversation again only after another member readmits them.
     */
    async startAnew() {
        return (await this.account()).startAnew();
    }
    /**
     * Deletes the user's keys and other encryption data from this device. It works offline. The device stays in the user's
     * device list until another device removes it.
     */
    async signOut(user = this.client.welcome?.user) {
        await this.reset();
        if (user)
            await forget(this.options.store, user);
    }
    /**
     * Trusts the server's current key logs after a `rolled_back` error. Call it only after the operator has confirmed a
     * restore from backup. Devices and members that were removed since the backup have access again.
     */
    async acceptRestore() {
        const { account } = await this.load();
        await this.reset();
        await this.options.store.delete(rowOf("states", account.user));
        await this.start();
    }
    /**
     * Returns a user's key fingerprint, which two people can compare to verify the user's devices. Returns undefined if the
     * user has no keys.
     */
    async codeOf(user) {
        const [log] = await this.logsOf([user]);
        return log.number ? personCode(log.state()) : undefined;
    }
    /** Returns those of the given users who have no keys, and therefore cannot join private conversations yet. */
    async withoutKeys(users) {
        return (await this.logsOf(users)).filter(({ number }) => !number).map(({ user }) => user);
    }
    /** Creates a private group conversation. It generates an ID unless `options.conv` is set. */
    async create(options = {}) {
        const { conv = `d~~g-${randomHex(10)}` } = options;
        if (!isPrivate(conv))
            throw new Refusal("invalid", "the ID of an encrypted conversation must start with d~~");
        return { ...(await this.client.create({ ...options, kind: "group", conv })), conv };
    }
    /** Returns the security status of a private conversation, or undefined if the conversation has not been read yet. */
    status(conv) {
        const room = this.world?.rooms.get(conv);
        return room?.of.source.head ? room.status : undefined;
    }
    /**
     * Readmits a user who is listed in `ghosts` or `anew` of the conversation's {@link status}. Confirm the person's
     * identity first.
     */
    async letIn(conv, user) {
        return (await this.room(conv)).writer.key({ letIn: user });
    }
    /** Decrypts cached entries again from their `stored` field, for example after the `reread` event. */
    async reopen(conv, entries) {
        const page = { conv, head: 0, more: false, entries: entries.map((entry) => entry.stored ?? entry) };
        return (await (await this.room(conv)).reader.page(page)).entries;
    }
    /**
     * Like `Client.search`, but runs on this device. It searches the private conversations in `convs`, or all of them by
     * default.
     */
    async search(text, { convs, zone, ...query } = {}) {
        return this.find(convs ?? (await this.conversations()), { ...query, text: resolveDates(text, zone).text });
    }
    /** Used by the client to handle a request for a private conversation. */
    async answer(request) {
        const conv = String(request["conv"]);
        if (request.type === "search")
            return this.find([conv], request);
        if (request.type !== "history")
            return (await this.room(conv)).answer(request);
        // Fetch the page and the user's key log concurrently, to save a round trip. Decryption waits for both, because the key log can
        // unlock the page.
        const room = this.roomOf(await this.load(), conv);
        const [page] = await Promise.all([room.fetchPage(request), this.account()]);
        return room.reader.page(page, request);
    }
    /** Used by the client to encrypt a message. */
    async seal(message, stale) {
        const room = await this.room(message.conv);
        const frame = await room.writer.message(message, stale);
        // The outbox retries.
        if (room !== this.world?.rooms.get(room.conv))
            throw new ChatError("behind", "the keys are being reloaded: try again");
        return frame;
    }
    /**
     * Used by the client to decrypt a subscription's entries. It retries temporary errors indefinitely, so that no entry is
     * skipped.
     */
    async unseal(conv, entries, from) {
        for (let tries = 0; entries.length; tries++) {
            try {
                return await (await this.room(conv)).reader.live(entries, from);
            }
            catch (error) {
                if (!error.retry || this.client.state.phase === "closed")
                    throw error;
                await new Promise((again) => setTimeout(again, jitter(Math.min(tries, 3))));
            }
        }
        return entries;
    }
    emit(event, value) {
        for (const listener of [...(this.listeners.get(event) ?? [])])
            tell(listener, value);
    }
    session() {
        if (!this.options.session)
            throw new Refusal("invalid", "approving a device with a code requires the session option");
        return this.options.session;
    }
    load() {
        const load = async () => {
            const { store, name = "", user: expected } = this.options;
            const read = (user) => Promise.all([Memory.load(store, user), loadDevices(store, user)]);
            const early = expected ? read(expected) : undefined;
            early?.catch(() => { }); // avoid an unhandled rejection; it is awaited below
            const { user } = this.client.welcome ?? (await this.client.ready());
            if (expected && user !== expected)
                throw new Refusal("invalid", `the token belongs to ${user}, not to ${expected}`);
            const [memory, devices] = await (early ?? read(user));
            const account = new Account(this.client, user, store, memory, name, (log) => this.grown(world, log));
            account.devices = devices;
            const world = { account, rooms: new Map() };
            if (this.loading === loading)
                this.world = world;
            return world;
        };
        const loading = (this.loading ??= load());
        loading.catch(() => this.loading === loading && (this.loading = undefined));
        return loading;
    }
    async account() {
        const world = await this.load();
        const { account } = world;
        world.started ??= account.start().then(() => this.follow(world));
        await world.started.finally(() => world.following || (world.started = undefined));
        account.renew().catch(() => { }); // a failed renewal is retried after an hour
        return account;
    }
    follow(world) {
        const { account } = world;
        if (!account.log.number || world !== this.world)
            return;
        const read = () => void account.read().catch(() => { }); // on failure, the next use reads the log
        world.following = this.client.subscribe(account.log.conv, { from: account.directory.source(account.user).last + 1, entries: read });
        const resume = async () => (await this.options.store.get(rowOf("rekey", account.user))) && this.rekey(account);
        resume().catch(() => { });
    }
    async grown({ account, rooms }, log) {
        const own = log === account.log;
        if (own)
            await Promise.all([...rooms.values()].map((room) => room.tryAgain()));
        for (const room of rooms.values())
            if (room.of.log.role(log.user))
                room.changed();
        if (own)
            this.emit("device", undefined);
    }
    async reset() {
        const { world } = this;
        this.world = this.loading = undefined;
        this.opened = new Recent(textsKept);
        world?.following?.close();
        await Promise.all([...(world?.rooms.values() ?? [])].map((room) => room.close()));
        await world?.account.memory.settled();
    }
    async room(conv) {
        await this.account();
        return this.roomOf(await this.load(), conv);
    }
    roomOf({ account, rooms }, conv) {
        if (!isPrivate(conv))
            throw new Refusal("invalid", "this conversation is not private (end-to-end encrypted)");
        const { store, emoji, eager = false } = this.options;
        const emit = (event) => this.emit(event, conv);
        if (!rooms.has(conv))
            rooms.set(conv, new Room(this.client, account, conv, { store, emoji, eager, opened: this.opened, emit }));
        return rooms.get(conv);
    }
    async logsOf(users) {
        if (!users.every(isUserID))
            throw new Refusal("invalid", "invalid user ID");
        const { directory } = await this.account();
        await directory.readUsers(users);
        return users.map(directory.log);
    }
    /** Returns the user's private conversations, most recently active first. */
    async conversations() {
        const all = new Set();
        let before;
        for (let pages = 0; pages < feedPagesMax && (!pages || before); pages++) {
            const page = await this.client.feed({ before, limit: 200 });
            if (page.partial)
                throw new ChatError("unavailable", "some conversations are temporarily unavailable: try again");
            for (const { conv, role, deleted } of page.rows)
                if (isPrivate(conv) && role !== "none" && !deleted)
                    all.add(conv);
            before = page.before;
        }
        return [...all];
    }
    async find(convs, query) {
        const read = async (conv, before, limit) => {
            const room = await this.room(conv);
            const page = await room.reader.page(await room.fetchPage({ before, limit, view: "messages" }));
            return { ...page, kind: room.of.log.direct ? "direct" : "group", title: room.of.log.title };
        };
        return search(read, convs, query, (await this.account()).user, userGroupsOf(this.client));
    }
    async takeOut(ids, guests, progress) {
        const account = await this.account();
        await this.options.store.set(rowOf("rekey", account.user), true);
        await account.remove(ids, guests);
        await this.rekey(account, progress);
    }
    async rekey(account, progress) {
        const convs = await this.conversations();
        let failure;
        for (const [done, conv] of convs.entries()) {
            tell(progress, done, convs.length);
            // If this user may not create a key, the next member who sends a message will.
            await (await this.room(conv)).writer.mend().catch((error) => error.retry !== false && (failure ??= error));
        }
        if (failure)
            throw failure;
        tell(progress, convs.length, convs.length);
        await this.options.store.delete(rowOf("rekey", account.user));
    }
}
