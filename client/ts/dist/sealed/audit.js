import { leafOf } from "../leaf.js";
import { isPrefix, Tree, treeOfLast } from "../merkle.js";
import { Refusal } from "./bytes.js";
import { countBelow } from "./convlog.js";
import { isLogged } from "./directory.js";
import { Recent } from "./recent.js";
const rootsMax = 256;
const fillMax = 2000; // entries that are read to see what a view has left out
const pageMax = 200;
const gapsMax = 4; // of a page, that are read one by one
export class Audit {
    client;
    of;
    tree;
    peaks = new Recent(rootsMax); // by size; a root is computed when it is asked for
    constructor(client, of) {
        this.client = client;
        this.of = of;
    }
    /** What a writer says that he has seen. */
    get shown() {
        return { seen: this.tree?.size ?? 0, root: this.tree?.root() ?? "" };
    }
    /** Reads the entries from one seq to another, as the service has them. */
    async read(from, to) {
        const all = [];
        for (let after = from - 1; after < to;) {
            const { entries } = await this.client.ask({ type: "history", conv: this.of.conv, after, limit: Math.min(pageMax, to - after) });
            const fresh = entries.filter(({ seq }) => seq > after && seq <= to);
            all.push(...fresh);
            after = fresh.at(-1)?.seq ?? to;
        }
        return all;
    }
    /** Checks the answer to a request. Gives its entries with those between them that a view leaves out. Throws `corrupt`. */
    async page({ view, before, after, around, time }, { entries, head, more, ...page }) {
        const [from, to] = [page.from ?? entries[0]?.seq, page.to ?? entries.at(-1)?.seq];
        if (!from || !to || to - from > fillMax || (view && view !== "messages" && view !== "timeline"))
            return this.runs(entries);
        const toHead = !more || [after, around, time].every((bound) => bound === undefined);
        const omitted = view ? await this.omitted(entries, from, to) : [];
        if (omitted.some(({ type, only }) => type === "message" && !(only && view === "timeline")))
            this.lie();
        const whole = omitted.length ? [...omitted, ...entries].sort((a, b) => a.seq - b.seq) : entries;
        await this.complete(whole, after === undefined ? from : after + 1, before ? Math.min(before - 1, head) : toHead ? head : to);
        return this.runs(whole);
    }
    /** Checks the entries of a subscription, which should begin at a seq. Throws `corrupt`. */
    async live(entries, from) {
        await this.complete(entries, from, entries.at(-1).seq);
        return this.runs(entries);
    }
    /** Whether a root is that of the first entries of the history that this device was shown. */
    async has(size, root) {
        const peaks = this.peaks.get(size);
        if (peaks)
            return new Tree(size, peaks).root() === root;
        const own = { size: this.tree.size, root: this.tree.root() };
        const [old, now] = size <= own.size ? [{ size, root }, own] : [own, { size, root }];
        const { path } = await this.proof({ from_size: old.size, size: now.size });
        return isPrefix(old.size, now.size, old.root, now.root, path);
    }
    /** Reads what stands from one seq to another and is not among some entries. */
    async omitted(entries, from, to) {
        const given = new Set(entries.map(({ seq }) => seq));
        const gaps = [];
        let next = from;
        for (const seq of [...given, to + 1]) {
            if (seq > next && next <= to)
                gaps.push([next, Math.min(seq - 1, to)]);
            next = Math.max(next, seq + 1);
        }
        const spans = gaps.length > gapsMax ? [[gaps[0][0], gaps.at(-1)[1]]] : gaps;
        return (await Promise.all(spans.map((span) => this.read(...span)))).flat().filter(({ seq }) => !given.has(seq));
    }
    /** Entries may be missing where the user was no member, and at the beginning of what is kept. */
    async complete(entries, from, to) {
        const { of } = this;
        if (of.source.head < to)
            await of.fetch();
        let next = from;
        for (const [i, seq] of [...entries.map((entry) => entry.seq), to + 1].entries()) {
            if (seq > next && of.wasListed(next, seq - 1) && ((i > 0 && !this.endsStay(entries[i - 1])) || !(await this.hasExpired(next, seq))))
                this.lie();
            next = seq + 1;
        }
    }
    /** Whether an entry removes the user. No retention hides it from him. */
    endsStay({ type, changes }) {
        return type === "member_removed" && !!changes?.some(({ user }) => user === this.of.user);
    }
    /** A service may say that all before a seq is gone. Right behind an entry that it has just shown, only a retention explains that. */
    async hasExpired(from, before) {
        const { conv } = this.of;
        const [older] = (await this.client.ask({ type: "history", conv, before, limit: 1 })).entries;
        if (older && !(this.endsStay(older) && older.seq < from))
            return false;
        if (!this.peaks.has(from - 1))
            return true;
        // A former member is not told the settings.
        const info = await this.client.ask({ type: "info", conv }).catch((error) => (error.code === "not_found" ? null : Promise.reject(error)));
        if (!info || info.retention_ms)
            return true;
        const later = await this.read(before, before + fillMax); // one that was ended since has left an entry, which members see
        return later.length > fillMax || later.some(({ type, target, text }) => type === "edit" && target === 1 && text?.includes('"retention_ms"'));
    }
    async runs(entries) {
        const runs = [];
        for (const [i, entry] of entries.entries()) {
            const previous = entries[i - 1]?.seq ?? -1;
            if (!(entry.seq > previous))
                this.lie();
            if (entry.seq > previous + 1)
                runs.push([]);
            runs.at(-1).push(entry);
        }
        if (runs.length)
            await this.run(runs.pop()); // the others then need not make the tree grow
        await Promise.all(runs.map((run) => this.run(run)));
        return entries;
    }
    async run(entries) {
        const first = entries[0].seq;
        const base = this.tree?.size === first - 1 ? this.tree : undefined;
        const path = base ? [] : await this.peaksBefore(first);
        const leaves = entries.map((entry) => this.leaf(entry));
        const tree = base ? new Tree(base.size, [...base.peaks]) : (treeOfLast(first, leaves[0], path) ?? this.lie());
        const peaks = leaves.map((leaf, i) => {
            if (first + i > tree.size)
                tree.append(leaf);
            return [...tree.peaks];
        });
        // The tree may grow while a proof is on its way.
        for (let tied = base; this.tree && tied !== this.tree && !(tied && tied.size >= tree.size);) {
            tied = this.tree;
            if (!(await this.has(tree.size, tree.root())))
                this.lie();
        }
        if (tree.size > (this.tree?.size ?? 0))
            this.tree = tree;
        peaks.forEach((some, i) => this.peaks.set(first + i, some));
    }
    /** The leaf of an entry. Keys and members have to be the same here as in the answers to `keys`. */
    leaf(entry) {
        const { conv, source } = this.of;
        const hash = (one) => leafOf(conv, { ...one, stored: undefined }); // by that field a service could have another entry hashed
        const leaf = hash(entry);
        const next = source.entries[countBelow(source.entries, entry.seq, ({ seq }) => seq)];
        if (next?.seq === entry.seq ? hash(next) !== leaf : isLogged(entry))
            this.lie();
        return leaf;
    }
    /** The peaks of the tree before an entry, the smallest first. The entry's own proof has them too, but is refused once it has expired. */
    async peaksBefore(seq) {
        if (seq === 1)
            return [];
        const { path, from_root = "" } = await this.proof({ from_size: seq - 1, size: seq });
        return path.length > 1 ? path.filter((_, i) => i !== 1) : [from_root]; // the second is the entry's leaf
    }
    proof(of) {
        return this.client.ask({ type: "proof", conv: this.of.conv, ...of });
    }
    lie() {
        this.of.doubt({ broken: true });
        throw new Refusal("corrupt", "the server omitted or modified entries of this conversation: contact its operator");
    }
}
