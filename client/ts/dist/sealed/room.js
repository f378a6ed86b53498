import { sameReaction } from "../reactions.js";
import { Audit } from "./audit.js";
import { Refusal } from "./bytes.js";
import { Conversation } from "./conversation.js";
import { mayMove } from "./convlog.js";
import { keepDigest, lastWriters } from "./notice.js";
import { Reactions } from "./reactions.js";
import { Reader } from "./reader.js";
import { writer } from "./statement.js";
import { Writer } from "./writer.js";
// These requests contain no confidential data and are sent as they are. Unknown request types are rejected, so
// that they cannot leak plaintext.
const harmless = ["proof", "pin", "unpin", "delete", "thread", "follow", "unfollow", "mark_thread", "mark_reactions", "mark_seen", "set"];
const tendWithin = 3000; // maximum random delay in ms, so that not all members repair the same key
const membersReadFor = 60_000;
const reactorPagesMax = 10;
export class Room {
    client;
    account;
    conv;
    options;
    of;
    reader;
    writer;
    reactions;
    timer;
    tending = Promise.resolve();
    keys = 0; // the number of keys at the last change
    closed = false;
    constructor(client, account, conv, options) {
        this.client = client;
        this.account = account;
        this.conv = conv;
        this.options = options;
        this.of = new Conversation(conv, account.directory, account.secrets, () => this.changed());
        const audit = new Audit(client, this.of);
        this.reactions = new Reactions(this.of, options.emoji);
        const [reread, withdraw] = [() => options.emit("reread", conv), () => options.emit("withdrawn", conv)];
        this.reader = new Reader(this.of, audit, this.reactions, { ...options, isLetIn: () => !!account.device, reread, withdraw });
        this.writer = new Writer(client, account, this.of, audit);
    }
    get status() {
        const { log, user: me, doubts } = this.of;
        const { mustConfirm } = this.writer.maker;
        const awaitsReadmission = (user) => user !== me && (log.hasReset(user) || user === mustConfirm);
        const ghosts = [...log.listed.keys()].filter((user) => !log.role(user));
        const anew = log.present.filter(awaitsReadmission).map((user) => ({ user, denied: log.logs(user).denied }));
        const outside = !!this.account.device && log.listed.has(me) && (!log.role(me) || log.hasReset(me) || !!mustConfirm);
        const mayLetIn = (ghosts.length > 0 && mayMove(log.acting(me), writer)) || anew.some(({ user }) => log.roleOnReturn(me, user));
        return { ...doubts, title: log.title, ghosts, anew, outside, mayLetIn: !!mustConfirm || (mayLetIn && !outside && log.role(me) >= writer) };
    }
    async answer(request) {
        const { type, id = "", target = 0, text = "", mentions } = request;
        if (harmless.includes(type))
            return this.client.ask(request);
        if (type === "react" && !(await this.reactions.isKnown(text))) {
            throw new Refusal("invalid", "this emoji cannot be used as a reaction in an encrypted conversation: choose another one");
        }
        switch (type) {
            case "info":
                return this.info(request);
            case "reactions":
                return this.reactors(request, target);
            case "edit":
                return this.writer.change(type, target, id, text, mentions, request);
            case "react":
                if (!request["action"])
                    return this.writer.change(type, target, id, text);
                if (!text)
                    throw new Refusal("invalid", "the reaction to add or remove is empty");
                if (request["action"] === "remove")
                    return this.writer.removeReaction(target, id, await this.ownTags(target, text));
                return this.writer.addReaction(target, id, text, () => this.ownTags(target, text));
            case "erase":
                return this.writer.change(type, target, id, text, mentions);
            case "create":
                return this.writer.create(request);
            case "members":
                return this.writer.members(request["changes"], id);
            case "alter":
                if (request["title"] && request["title"] !== this.of.log.title)
                    await this.writer.key({ title: String(request["title"]) });
                return this.client.ask(request);
            default:
                throw new Refusal("forbidden", `the ${type} request is not supported in encrypted conversations`);
        }
    }
    /** Fetches an encrypted history page, together with the conversation's keys. */
    async fetchPage(request) {
        const { of } = this;
        const members = async () => of.log.direct ?? lastWriters(this.options.store, of);
        const fetchKeys = async () => (of.source.readAt < 0 ? of.fetch(await members()) : request.before || of.fetch());
        const [page] = await Promise.all([this.client.ask({ ...request, type: "history", conv: this.conv }), fetchKeys()]);
        return page;
    }
    /** Retries decryption after the device or the conversation got new keys. */
    async tryAgain() {
        await this.of.secrets.tryAgain();
        this.reactions.tryAgain();
        this.reader.tryAgain();
    }
    changed() {
        const { log } = this.of;
        this.account.memory.note(log);
        if (this.keys && log.number > this.keys)
            void this.tryAgain();
        this.keys = log.number;
        if (!this.closed)
            this.timer ??= setTimeout(() => this.tend(), Math.random() * tendWithin);
        this.options.emit("conversation", this.conv);
    }
    /** Stops background work, and resolves when pending writes to the storage have finished. */
    async close() {
        this.closed = true;
        clearTimeout(this.timer);
        await this.tending;
    }
    /**
     * Replaces a key that another member created with bad wrapped keys or links. If that fails, the next message tries
     * again.
     */
    tend() {
        const { of, account } = this;
        const mend = async () => {
            // A device that cannot decrypt the user's own key could not decrypt the new conversation key either.
            const { key } = account.log.at(account.log.endOfLife(of.log.standing(of.user).number));
            if (await account.secrets.of(key))
                await this.writer.mend(["unopened", "unreached"]);
        };
        this.timer = undefined;
        this.tending = keepDigest(this.options.store, of).catch(() => { });
        if (of.log.number && this.writer.maker.mayWrite)
            mend().catch(() => { });
    }
    async info(request) {
        const { of } = this;
        const [info] = await Promise.all([this.client.ask(request), of.sync()]);
        await of.directory.readUsers(of.log.present, membersReadFor); // to detect key resets
        return { ...info, title: of.log.title || undefined };
    }
    /** Returns the tags under which the user has reacted to a message with an emoji. */
    async ownTags(target, emoji) {
        const { notes } = await this.client.ask({ type: "history", conv: this.conv, view: "messages", before: target + 1, limit: 1 });
        await this.of.sync();
        if (!this.account.device || !this.of.log.role(this.of.user)) {
            throw new Refusal("forbidden", "only a member's approved device can choose a reaction to remove: react with an empty emoji to remove the latest");
        }
        return notes?.[0]?.seq === target ? this.reactions.ownTags(notes[0], emoji) : [];
    }
    /** Lists who reacted. The filtering by emoji runs on the device, because one emoji has several tags. */
    async reactors({ text, limit = 200, before }, target) {
        const who = [];
        await this.of.sync();
        for (let pages = 0; pages < reactorPagesMax; pages++) {
            const page = await this.client.ask({ type: "reactions", conv: this.conv, target, before, limit: text ? undefined : limit });
            const emoji = await this.reactions.emojiOf(target, page.who.map((one) => one.text));
            who.push(...page.who.map(({ user }, i) => ({ user, text: emoji[i] })).filter((one) => one.text && (!text || sameReaction(one.text, text))));
            before = who.length > limit ? who[limit - 1].user : page.before;
            if (!before || who.length >= limit)
                break;
        }
        // The next page starts after a user, so this one must have all of that user's reactions.
        return { conv: this.conv, who: who.filter(({ user }, i) => i < limit || user === before), ...(before && { before }) };
    }
}
