import { asChatError, ChatError } from "./errors.js";
import { fromLeader } from "./leader-read.js";
import { tell } from "./retry.js";
const rootsMax = 256;
const provenMax = 1000; // conversations
const earlyMax = 1000; // entries buffered while a check is running
const saveAfter = 1000;
const againAfter = 5000; // retry delay after a temporary error, in ms
// Loaded on first use, so that a page can show messages before it has downloaded this code.
let hashing;
async function loadHashing() {
    try {
        hashing ??= await import("./hashing.js");
    }
    catch {
        throw new ChatError("unavailable", "cannot load the code that checks the history: check the connection");
    }
}
/**
 * Verifies a conversation's history against the Merkle root that this device stored earlier. Any modified, removed or
 * inserted entry changes the root and is detected. Create one with `Client.verify`.
 */
export class History {
    conv;
    source;
    storage;
    key;
    changed;
    left;
    delivered;
    proven;
    /**
     * The verification state. `broken` means that the history differs from what this device saw earlier. `unchecked` means
     * that verification could not be completed; see `error`.
     */
    state = "checking";
    /** The reason for the state `broken` or `unchecked`. */
    error;
    /** When this device first verified the conversation, in Unix milliseconds on the server's clock. */
    since = 0;
    /** In the state `broken`, the root that this device expected. */
    expected;
    /** In the state `broken`, the root that the server's data has, if it is known. */
    found;
    tree;
    starting = false;
    early = [];
    roots = new Map(); // the latest roots, by size
    claims = new Map(); // roots that the server reported for sizes not reached yet
    timer; // delays saving the root
    again;
    constructor(conv, source, storage, key, // a function, because the user may be unknown until the first connection
    changed, left, delivered, // the subscriptions deliver only later entries
    proven = new Map()) {
        this.conv = conv;
        this.source = source;
        this.storage = storage;
        this.key = key;
        this.changed = changed;
        this.left = left;
        this.delivered = delivered;
        this.proven = proven;
    }
    /** The root of all entries that have been verified. */
    get root() {
        return this.tree && { size: this.tree.size, root: this.tree.root() };
    }
    /**
     * Verifies that entries returned by `Client.history` belong to the verified history. Throws `corrupt` if they do not. If an edit has
     * replaced the content of an entry, its text is verified against that edit, and its metadata is not verified.
     */
    async check(entries) {
        const root = this.root;
        if (!root || this.state !== "verified")
            throw this.error ?? new ChatError("behind", "the history has not been checked yet: try again later");
        const known = entries.filter((e) => e.seq <= root.size);
        for (let from = 0, to = 1; to <= known.length; to++) {
            if (to < known.length && known[to].seq === known[to - 1].seq + 1)
                continue;
            await this.checkRun(known.slice(from, to), root);
            from = to;
        }
        for (const entry of known) {
            const seq = hashing.replacementOf(this.conv, entry)?.edit;
            if (seq === undefined)
                continue;
            const edit = entries.find((e) => e.seq === seq) ?? (await this.source.history(this.conv, { after: seq - 1, limit: 1 })).entries[0];
            if (edit?.type !== "edit" || edit.seq > root.size || hashing.replacementOf(this.conv, edit)) {
                throw new ChatError("behind", "a message has changed in the meantime: read it again");
            }
            if (edit.target !== (entry.type === "edit" ? entry.target : entry.seq) || edit.text !== entry.text) {
                this.broke(root, undefined);
                throw this.error;
            }
            if (!known.includes(edit))
                await this.checkRun([edit], root);
        }
    }
    /** Discards the stored root and trusts the server's current history, for example after a confirmed restore from backup. */
    async accept() {
        await this.storage.delete(this.key()).catch(() => { });
        this.reset();
        await this.start();
    }
    /** Stops verifying, and saves the latest verified root. */
    close() {
        clearTimeout(this.timer);
        clearTimeout(this.again);
        if (this.state === "verified")
            this.save();
        this.left();
    }
    /** Verifies that the current history extends the stored root. The client calls this automatically. */
    async start() {
        if (this.starting || this.state === "broken")
            return;
        clearTimeout(this.again);
        this.starting = true;
        try {
            const stored = () => this.storage.get(this.key()).catch(() => undefined);
            const key = this.key();
            const early = stored(); // read the storage while the connection is being established
            const load = async () => this.root ?? (await (this.key() === key ? early : stored()));
            const least = this.delivered?.() ?? 0;
            const tree = (least && (await this.confirm(load, least))) || (await this.establish(load, least));
            if (!tree)
                return;
            const known = await load();
            this.tree = tree;
            this.keep();
            this.since ||= known?.since ?? this.source.now();
            this.enter("verified");
            this.save();
        }
        catch (error) {
            const why = asChatError(error, "internal", "cannot check the conversation's history");
            this.enter("unchecked", why);
            if (why.retry)
                this.again = setTimeout(() => void this.start(), againAfter);
        }
        finally {
            this.starting = false;
        }
        this.take(this.early.splice(0));
    }
    /** Used by the client to add new entries from a subscription. While a check is starting, the latest entry saves it a request. */
    take(entries) {
        if (this.starting) {
            this.early = this.early.concat(entries).slice(-earlyMax);
            return;
        }
        if (!this.tree || this.state !== "verified")
            return;
        for (const entry of entries) {
            if (entry.seq <= this.tree.size)
                continue;
            if (entry.seq > this.tree.size + 1)
                return void this.start();
            try {
                this.tree.append(hashing.leafOf(this.conv, entry));
            }
            catch (error) {
                return this.enter("unchecked", asChatError(error, "internal", "cannot check an entry of the conversation's history"));
            }
            this.keep();
        }
        this.timer ??= setTimeout(() => this.save(), saveAfter);
    }
    /** Compares a root from an acknowledgment or from `Client.info` with the locally computed root of the same size. */
    claim({ size, root }) {
        const own = this.roots.get(size);
        if (own !== undefined && own !== root)
            this.broke({ size, root: own }, { size, root });
        if (this.tree && size > this.tree.size && this.claims.size < rootsMax)
            this.claims.set(size, root);
    }
    /**
     * Returns the tree of at least `least` entries with as few requests as possible, or undefined if anything is amiss. It never raises an alarm,
     * because it may ask a replica that is behind.
     */
    async confirm(load, least) {
        const { conv, source } = this;
        const known = await load();
        const proven = this.proven.get(conv);
        const size = Math.max(least, known?.size ?? 0);
        if (proven?.size === size && proven.root() === known?.root)
            return proven;
        const level = known && !proven ? "leader" : "stale"; // only the leader knows whether a stored root has survived the time without a connection
        const read = async () => (await source.history(conv, { after: size - 1, limit: 1, level })).entries[0];
        try {
            const [last, { root, path }, growth] = await Promise.all([
                this.early.find(({ seq }) => seq === size) ?? read(),
                source.proof(conv, { seq: size, size, level }),
                known && size > known.size + 1 ? source.proof(conv, { from_size: known.size, size, level }) : undefined,
                loadHashing(),
            ]);
            const tree = last && hashing.treeOfLast(size, hashing.leafOf(conv, last), path);
            if (!tree || tree.root() !== root)
                return undefined;
            if (!known)
                return this.remember(tree);
            const earlier = known.size === size ? root : hashing.rootBeforeLast(path);
            const isExtension = growth ? hashing.isPrefix(known.size, size, known.root, root, growth.path) : earlier === known.root;
            return isExtension ? this.remember(tree) : undefined;
        }
        catch {
            return undefined; // `establish` reports the error if it lasts
        }
    }
    /** Returns the tree of the leader's whole history, or enters the state `broken` if that does not extend the known root. */
    async establish(load, least) {
        const newest = async (level) => (await this.source.history(this.conv, { limit: 1, level })).entries.at(-1);
        let [last] = await Promise.all([fromLeader(newest, (entry) => !!entry && entry.seq >= least), loadHashing()]);
        const known = await load();
        // Another tab may have stored a later root in the meantime, or the leader may be out of date.
        if (last && known && known.size > last.seq)
            last = await newest();
        if (!last)
            throw new ChatError("not_found", "the conversation has no entries to check");
        const size = last.seq;
        if (known && known.size > size)
            return this.broke(known, undefined);
        const [proof, growth] = await Promise.all([
            this.prove({ seq: size, size }),
            known && this.prove({ from_size: known.size, size }),
        ]);
        const tree = hashing.treeOfLast(size, hashing.leafOf(this.conv, last), proof.path);
        if (tree?.root() !== proof.root)
            return this.broke({ size, root: proof.root }, tree && { size, root: tree.root() });
        if (known && growth && !hashing.isPrefix(known.size, size, known.root, proof.root, growth.path)) {
            return this.broke(known, { size: known.size, root: growth.from_root ?? "" });
        }
        return this.remember(tree);
    }
    remember(tree) {
        const { proven, conv } = this;
        proven.delete(conv);
        if (proven.size >= provenMax)
            proven.delete(proven.keys().next().value);
        proven.set(conv, tree);
        return tree;
    }
    /** A proof for a given size never changes. */
    prove(of) {
        return fromLeader((level) => this.source.proof(this.conv, { ...of, level }));
    }
    keep() {
        const { size, root } = this.root;
        this.roots.set(size, root);
        this.roots.delete(size - rootsMax);
        const claim = this.claims.get(size);
        this.claims.delete(size);
        if (claim !== undefined)
            this.claim({ size, root: claim });
    }
    async checkRun(run, { size, root }) {
        const [first, last] = [run[0].seq, run.at(-1).seq];
        const proofs = [...new Set([first, last])].map((seq) => this.prove({ seq, size }));
        const [a, b = a] = await Promise.all(proofs);
        const leaves = run.map((e) => hashing.leafOf(this.conv, e));
        const found = hashing.rootOfRun(leaves, first - 1, size, a.path, b.path);
        if (found === root)
            return;
        this.broke({ size, root }, found === undefined ? undefined : { size, root: found });
        throw this.error;
    }
    broke(expected, found) {
        this.proven.delete(this.conv);
        this.expected = expected;
        this.found = found;
        this.enter("broken", new ChatError("corrupt", "the history differs from what this device saw earlier"));
    }
    reset() {
        this.tree = this.expected = this.found = undefined;
        this.since = 0;
        this.roots.clear();
        this.claims.clear();
        this.enter("checking");
    }
    save() {
        clearTimeout(this.timer);
        this.timer = undefined;
        if (this.state !== "verified")
            return;
        const known = { ...this.root, since: this.since };
        this.storage.set(this.key(), known).catch(() => { }); // on failure, the next run verifies from an older root or none
    }
    enter(state, error) {
        this.state = state;
        this.error = error;
        tell(this.changed);
    }
}
