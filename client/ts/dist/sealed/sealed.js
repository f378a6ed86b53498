import { resolveDates } from "../dates.js";
import { ChatError } from "../errors.js";
import { randomHex } from "../ids.js";
import { isPrivate } from "../message.js";
import { jitter, tell } from "../retry.js";
import { Account } from "./account.js";
import { isUserID, Refusal } from "./bytes.js";
import { personCode } from "./code.js";
import { askToBeLetIn, awaitDevice } from "./pair.js";
import { isSupported } from "./primitives.js";
import { Recent } from "./recent.js";
import { Room } from "./room.js";
import { search } from "./search.js";
import { forget, loadDevices, Memory, rowOf } from "./store.js";
const textsKept = 20_000;
const feedPagesMax = 50;
/** Seals and opens the private conversations of a Client, and manages the user's devices. */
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
    /** For the option `sealed` of a client. Fails with `unsupported_version` without HTTPS, and in an old browser. */
    static async open(client, options) {
        if (await isSupported())
            return new Sealed(client, options);
        const why = globalThis.isSecureContext === false ? "private conversations require HTTPS" : "this browser is too old for private conversations: update it";
        throw new Refusal("unsupported_version", why);
    }
    get state() {
        return this.world?.account.state ?? "starting";
    }
    /** The user's devices and recovery codes. */
    get devices() {
        return this.world?.account.listed ?? [];
    }
    get news() {
        return this.world?.account.news ?? [];
    }
    get hasRecoveryCode() {
        return this.devices.some(({ kind }) => kind === "recovery");
    }
    on(event, listener) {
        const set = this.listeners.get(event) ?? new Set();
        this.listeners.set(event, set.add(listener));
        return () => void set.delete(listener);
    }
    /** Reads the user's devices and follows them. Makes the first keys of a user who has none. All other methods do this by themselves. */
    async start() {
        await this.account();
    }
    /** On a new device: shows a code once a device that is in waits for it, and resolves when that one has let it in. */
    async askToBeLetIn({ code, signal }) {
        return askToBeLetIn(await this.account(), this.session(), (digits) => tell(code, digits), signal);
    }
    /** On a device that is in: waits until a new one shows its code. */
    async awaitDevice({ signal } = {}) {
        return awaitDevice(await this.account(), this.session(), signal);
    }
    /** Makes a recovery code, which is kept nowhere. It replaces the older one of two. */
    async makeRecoveryCode() {
        return (await this.account()).makeRecoveryCode();
    }
    /** Lets this device in by a recovery code. */
    async recover(code) {
        return (await this.account()).recover(code);
    }
    /** Takes other devices out, and makes new keys for all conversations. That goes on at the next start if it is interrupted. */
    remove(ids, { progress } = {}) {
        return this.takeOut(ids, false, progress);
    }
    async dismiss(news) {
        return (await this.account()).dismiss(news);
    }
    /** Says "that was not me": takes out both devices and all that they have let in, or denies that the user has started anew. */
    async disown(news, { progress } = {}) {
        if (news.kind === "anew")
            return (await this.account()).deny();
        await this.takeOut([news.device.id, ...(news.by ? [news.by.id] : [])], true, progress);
        await this.dismiss(news);
    }
    /** For a user without any device or code. He reads a conversation again once another member lets him back in. */
    async startAnew() {
        return (await this.account()).startAnew();
    }
    /** Deletes all that this device keeps of the user, also without a connection. It stays in the list until another device removes it. */
    async signOut(user = this.client.welcome?.user) {
        await this.reset();
        if (user)
            await forget(this.options.store, user);
    }
    /** Takes the logs that the service has now for the true ones, after `rolled_back`. Devices and members that were removed may be in them. */
    async acceptRestore() {
        const { account } = await this.load();
        await this.reset();
        await this.options.store.delete(rowOf("states", account.user));
        await this.start();
    }
    /** The code that two people compare. Undefined for a user without keys. */
    async codeOf(user) {
        const [log] = await this.logsOf([user]);
        return log.number ? personCode(log.state()) : undefined;
    }
    /** Those of some users who cannot be members yet. */
    async withoutKeys(users) {
        return (await this.logsOf(users)).filter(({ number }) => !number).map(({ user }) => user);
    }
    /** Creates a private group with a new id. */
    async create(options = {}) {
        const { conv = `d~~g-${randomHex(10)}` } = options;
        if (!isPrivate(conv))
            throw new Refusal("invalid", "the ID of a private conversation must start with d~~");
        return { ...(await this.client.create({ ...options, kind: "group", conv })), conv };
    }
    /** Undefined until something of the conversation was read. */
    status(conv) {
        const room = this.world?.rooms.get(conv);
        return room?.of.source.head ? room.status : undefined;
    }
    /** Lets in one of the `ghosts` or `anew` of a conversation's status. */
    async letIn(conv, user) {
        return (await this.room(conv)).writer.key({ letIn: user });
    }
    /** Opens entries again that were kept, by their field `stored`. */
    async reopen(conv, entries) {
        const page = { conv, head: 0, more: false, entries: entries.map((entry) => entry.stored ?? entry) };
        return (await (await this.room(conv)).reader.page(page)).entries;
    }
    /** Like `search` of the client, on the device: in some private conversations, or in all. */
    async search(text, { convs, zone, ...query } = {}) {
        return this.find(convs ?? (await this.conversations()), { ...query, text: resolveDates(text, zone).text });
    }
    async answer(request) {
        const conv = String(request["conv"]);
        if (request.type === "search")
            return this.find([conv], request);
        if (request.type !== "history")
            return (await this.room(conv)).answer(request);
        // The first page does not wait for a round trip in which the user's own log is read.
        const room = this.roomOf(await this.load(), conv);
        return (await Promise.all([room.answer(request), this.account()]))[0];
    }
    async seal(message, stale) {
        const room = await this.room(message.conv);
        const frame = await room.writer.message(message, stale);
        if (room !== this.world?.rooms.get(room.conv))
            throw new ChatError("behind", "the keys are being reloaded: try again"); // the outbox asks again
        return frame;
    }
    /** Waits for as long as the service cannot answer: a subscription leaves nothing out. */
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
            early?.catch(() => { }); // it is awaited below, unless something else fails first
            const { user, features } = this.client.welcome ?? (await this.client.ready());
            if (!features?.includes("sealed"))
                throw new Refusal("unsupported_version", "this server does not support private conversations");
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
        account.renew().catch(() => { }); // it tries again in an hour
        return account;
    }
    follow(world) {
        const { account } = world;
        if (!account.log.number || world !== this.world)
            return;
        const read = () => void account.read().catch(() => { }); // the next use reads it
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
    /** The private conversations that the user is in, the newest first. */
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
            const page = await room.history({ before, limit, view: "messages" }, false);
            return { ...page, kind: room.of.log.direct ? "direct" : "group", title: room.of.log.title };
        };
        return search(read, convs, query, (await this.account()).user);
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
            // Where this user cannot write, the next writer makes the key.
            await (await this.room(conv)).writer.mend().catch((error) => error.retry !== false && (failure ??= error));
        }
        if (failure)
            throw failure;
        tell(progress, convs.length, convs.length);
        await this.options.store.delete(rowOf("rekey", account.user));
    }
}
