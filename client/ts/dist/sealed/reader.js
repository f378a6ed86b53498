import { structureOf } from "../message.js";
import { present } from "./content.js";
import { isLogged } from "./directory.js";
import { Recent } from "./recent.js";
import { idOf, openText } from "./text.js";
const entriesKept = 8192;
const cachedMax = 4096; // longest ciphertext that is cached, in characters
const lookBack = 1000; // entries searched for the original of a replayed message
const lateEntries = 20;
const lateTime = 3_600_000;
// Copy only these fields. The Merkle leaf does not cover fields that a malicious server invents, and an
// application may interpret them (such as `note`).
const outerFields = ["seq", "msg_no", "time", "sender", "device", "id", "type", "was", "target", "only", "body_hash", "salt"];
function hasText({ type, target, text }) {
    return type === "message" || (type === "edit" && target !== 1) || (!!text && (type === "react" || type === "redact"));
}
export class Reader {
    of;
    audit;
    reactions;
    options;
    misses = 0; // messages that could not be decrypted because a key was missing
    told = 0; // the value of `misses` at the last `reread`
    arrivals = 0; // how often new keys have become available
    met = new Recent(entriesKept);
    firsts = new Recent(entriesKept); // the lowest seq for each sender and message ID
    rejected = new Recent(entriesKept); // entries whose signed Merkle root is inconsistent
    constructor(of, audit, reactions, options) {
        this.of = of;
        this.audit = audit;
        this.reactions = reactions;
        this.options = options;
    }
    /** Decrypts a history page. Without `request`, as in a search, it skips Merkle proofs and reactions. */
    async page(page, request) {
        const { entries, notes = [] } = page;
        const reacted = request && notes.some(({ reactions }) => reactions?.length); // reactions may use any later key
        await this.of.upTo(Math.max(reacted ? page.head : 0, entries.at(-1)?.seq ?? 0, ...notes.map(({ edit = 0 }) => edit)));
        const given = this.watchKeys();
        const texts = await this.readAll(entries);
        const check = () => this.check(this.audit.page(request, page), entries, texts);
        if (request && !this.options.eager)
            await check();
        const opened = await this.shape(entries, texts);
        const messages = new Map(opened.map((entry) => [entry.seq, entry]));
        const clear = await Promise.all(notes.map((note) => this.note(note, messages.get(note.seq), !!request)));
        if (request && this.options.eager) {
            const shown = entries.filter((entry, i) => typeof texts[i] === "object" && this.counts(entry, texts[i]));
            const fell = () => entries.some((entry, i) => shown.includes(entry) && !this.counts(entry, texts[i]));
            check().then(() => fell() && this.options.withdraw(), () => { }); // failures are reported through the conversation's status
        }
        return given({ ...page, entries: opened, ...(page.notes && { notes: clear }) });
    }
    /** Decrypts the next entries of a subscription, which should start at `from`. */
    async live(entries, from) {
        const { source } = this.of;
        for (const entry of entries)
            if (entry.seq === source.head + 1 && !isLogged(entry))
                source.head++;
        await this.of.upTo(entries.at(-1).seq);
        const given = this.watchKeys();
        const texts = await this.readAll(entries);
        await this.check(this.audit.live(entries, from), entries, texts);
        return given(await this.shape(entries, texts));
    }
    /** Handles new keys, with which previously unreadable messages may now be decrypted. */
    tryAgain() {
        this.arrivals++;
        if (this.told === this.misses)
            return;
        this.told = this.misses;
        this.options.reread();
    }
    /**
     * Returns a function to pass the result through. If keys arrived during decryption, it schedules `reread` for after the
     * caller has the result.
     */
    watchKeys() {
        const { arrivals, misses } = this;
        return (answer) => {
            if (arrivals !== this.arrivals && misses !== this.misses)
                setTimeout(() => this.options.reread());
            return answer;
        };
    }
    async readAll(entries) {
        this.meet(entries);
        const readAgain = new Map();
        const read = async (entry) => {
            if (!hasText(entry))
                return undefined;
            const { seq, type, target = 0, sender, text = "" } = entry;
            if (type === "edit" && !this.met.has(target))
                this.meet(await this.audit.read(target, target));
            if (type === "edit" && this.met.get(target)?.sender !== sender)
                return "invalid";
            return this.read({ seq, type: type, target, sender, text }, readAgain);
        };
        return Promise.all(entries.map(read));
    }
    async read(stored, readAgain = new Map()) {
        const { conv, log, secrets, directory } = this.of;
        const { seq, sender } = stored;
        const cached = this.options.opened.get(`${conv} ${seq}`);
        if (cached && ["type", "target", "sender", "text"].every((field) => cached.stored[field] === stored[field]))
            return cached.text;
        let text = await openText(log, secrets, stored);
        if (text === "unknown_device") {
            if (!readAgain.has(sender))
                readAgain.set(sender, directory.readUsers([sender]));
            await readAgain.get(sender);
            text = await openText(log, secrets, stored);
        }
        if (text === "no_secret") {
            this.misses++;
            return this.options.isLetIn() ? "no_key" : "locked";
        }
        if (typeof text === "string")
            return "invalid";
        if (stored.text.length <= cachedMax)
            this.options.opened.set(`${conv} ${seq}`, { stored, text });
        return text;
    }
    meet(entries) {
        for (const entry of entries) {
            const { seq, sender, time, type } = entry;
            if (!this.met.has(seq))
                this.met.set(seq, { sender, time });
            const id = type === "erased" ? entry.id?.replaceAll("-", "").toLowerCase() : hasText(entry) && idOf(entry.text ?? "");
            if (id && !(this.firsts.get(`${sender} ${id}`) <= seq))
                this.firsts.set(`${sender} ${id}`, seq);
        }
    }
    counts({ seq, sender }, { id }) {
        return !this.rejected.has(seq) && !(this.firsts.get(`${sender} ${id}`) < seq);
    }
    /** Waits for the entries' proofs, and then checks each message's signed root and that it is not a replay. */
    async check(proven, entries, texts) {
        try {
            this.meet(await proven);
            const written = entries.flatMap((entry, i) => (typeof texts[i] === "object" ? [{ ...entry, ...texts[i] }] : []));
            const roots = new Map();
            const checkRoot = async ({ seq, sender, time, seen, root }) => {
                if (!roots.has(seen + root))
                    roots.set(seen + root, this.audit.has(seen, root));
                if (await roots.get(seen + root))
                    return;
                this.rejected.set(seq, true);
                this.of.doubt({ split: { user: sender, since: time } });
            };
            await Promise.all([this.meetBefore(written), ...written.filter(({ seen }) => seen).map(checkRoot)]);
        }
        catch (error) {
            const { code, retry } = error;
            if (retry || code === "corrupt")
                throw error;
            this.of.doubt({ unchecked: true });
            if (!this.options.eager)
                throw error;
        }
    }
    /**
     * Fetches the entries between each message and the last entry that its sender had seen. The original of a replay would
     * be among them.
     */
    async meetBefore(texts) {
        const spans = [];
        for (const { seq, seen } of texts) {
            let [from, to] = [Math.max(seen, this.of.log.keyBefore(seq).seq, seq - lookBack, spans.at(-1)?.[1] ?? 0) + 1, seq - 1];
            while (from <= to && this.met.has(from))
                from++;
            while (from <= to && this.met.has(to))
                to--;
            if (from <= to)
                spans.push([from, to]);
        }
        for (const [from, to] of spans)
            this.meet(await this.audit.read(from, to));
    }
    shape(entries, texts) {
        return Promise.all(entries.map((entry, i) => this.entry(entry, typeof texts[i] === "object" && !this.counts(entry, texts[i]) ? "invalid" : texts[i])));
    }
    /**
     * Builds the decrypted entry. Content comes only from what the sender signed, never from fields that the server
     * supplies.
     */
    async entry(stored, read) {
        const { type, seq, time, target = 0, text: sealed = "", title } = stored;
        const entry = Object.fromEntries(Object.entries(stored).filter(([field]) => outerFields.includes(field)));
        if ((isLogged(stored) && type !== "key") || (type === "edit" && target === 1))
            return stored;
        const text = typeof read === "object" ? read : undefined;
        const opened = { ...entry, stored, ...(typeof read === "string" && { unreadable: read }) };
        const { text: clear = "", content_type, mentions, everyone, attachments } = text?.content ?? {};
        const { thread, mentions: named, more, streamed } = structureOf({ ...stored, type: "message" });
        const withTitle = (fields) => (Object.keys(fields).length ? { title: JSON.stringify(fields) } : {});
        if (type === "react") {
            if (text)
                this.reactions.learn(target, sealed.split(".")[0], clear);
            return { ...opened, text: clear, ...present({ title: (await this.reactions.emojiOf(target, [title]))[0] }) };
        }
        if (type === "edit" && !text)
            return { ...opened, type: "ignored" };
        if (type === "edit") {
            const replaced = mentions || named ? { mentions: mentions ?? [] } : {};
            return { ...opened, text: clear, ...present({ content_type }), ...withTitle({ ...replaced, ...present({ more, streamed }) }) };
        }
        if (type !== "message")
            return { ...opened, ...withTitle(present({ thread })) };
        const missed = text?.seen ? seq - 1 - text.seen : 0;
        const late = missed >= lateEntries || (missed && time - (this.met.get(text.seen + 1)?.time ?? time) >= lateTime) ? missed : 0;
        return { ...opened, text: clear, ...present({ content_type, late }), ...withTitle(present({ mentions, attachments, thread, everyone, more })) };
    }
    async note(note, message, withReactions) {
        const { text, edit, edited, preview: _preview, reactions: _reactions, own: _own, own_others: _more, content_type: _type, data_json: _data, ...kept } = note;
        // The server must not supply what nobody has signed.
        const rest = { ...kept, mentions: undefined, buttons: undefined, poll_closed: undefined, call: undefined };
        const reactions = withReactions ? await this.reactions.ofNote(note) : {};
        if (!edit || !message || message.unreadable === "invalid")
            return present({ ...rest, ...reactions });
        // The server omitted the text because it did not fit in the page.
        if (text === undefined)
            return present({ ...rest, ...reactions, edit, edited });
        const read = await this.read({ seq: edit, type: "edit", target: note.seq, sender: message.sender, text });
        if (typeof read !== "object")
            return present({ ...rest, ...reactions });
        const { content_type, mentions } = read.content;
        return { ...present({ ...rest, ...reactions, content_type, mentions }), text: read.content.text, edit, edited };
    }
}
