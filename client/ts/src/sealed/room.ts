// One private conversation of a Client. It handles the conversation's requests and repairs its keys in the
// background.
import type { Client, CreateOptions, HistoryOptions } from "../client.js";
import type { Revision } from "../message.js";
import type { Change, Info, Page, Reactors } from "../protocol.js";
import { sameReaction } from "../reactions.js";
import type { Timer } from "../retry.js";
import type { Storage } from "../storage.js";
import type { Account } from "./account.js";
import { Audit } from "./audit.js";
import { Refusal } from "./bytes.js";
import { Conversation, type Doubts } from "./conversation.js";
import { mayMove } from "./convlog.js";
import { keepDigest, lastWriters } from "./notice.js";
import { Reactions, type EmojiTable } from "./reactions.js";
import { Reader, type ReaderOptions } from "./reader.js";
import { writer } from "./statement.js";
import { Writer } from "./writer.js";

/** The security status of a private conversation, derived from its signed statements. */
export interface Status extends Doubts {
  /** The signed title. */
  title: string;
  /** Users whom the server lists as members, but whom no member has added. They cannot decrypt anything. */
  ghosts: string[];
  /**
   * Members who have reset their keys, and cannot decrypt new messages until they are readmitted. `denied` is true if one
   * of the member's earlier devices disputes the reset.
   */
  anew: { user: string; denied: boolean }[];
  /** Whether this device is approved, but has no access to this conversation until another member readmits the user. */
  outside: boolean;
  /**
   * Whether the user may readmit at least one of the users in `ghosts` or `anew`. If `outside` is also true, both users of a
   * direct conversation have reset their keys, and each must readmit the other. In a conversation with themselves, the user
   * readmits themselves.
   */
  mayLetIn: boolean;
}

export interface RoomOptions extends Pick<ReaderOptions, "eager" | "opened"> {
  store: Storage;
  emoji: EmojiTable | undefined;
  emit(event: "conversation" | "reread" | "withdrawn", conv: string): void;
}

type Request = { type: string; id?: string; target?: number; text?: string; mentions?: string[] } & Record<string, unknown>;

// These requests contain no confidential data and are sent as they are. Unknown request types are rejected, so
// that they cannot leak plaintext.
const harmless = ["proof", "pin", "unpin", "delete", "thread", "follow", "unfollow", "mark_thread", "mark_reactions", "mark_seen", "set"];
const tendWithin = 3000; // maximum random delay in ms, so that not all members repair the same key
const membersReadFor = 60_000;
const reactorPagesMax = 10;

export class Room {
  readonly of: Conversation;
  readonly reader: Reader;
  readonly writer: Writer;

  private readonly reactions: Reactions;
  private timer: Timer;
  private tending: Promise<unknown> = Promise.resolve();
  private keys = 0; // the number of keys at the last change
  private closed = false;

  constructor(
    private readonly client: Client,
    private readonly account: Account,
    readonly conv: string,
    private readonly options: RoomOptions,
  ) {
    this.of = new Conversation(conv, account.directory, account.secrets, () => this.changed());
    const audit = new Audit(client, this.of);
    this.reactions = new Reactions(this.of, options.emoji);
    const [reread, withdraw] = [() => options.emit("reread", conv), () => options.emit("withdrawn", conv)];
    this.reader = new Reader(this.of, audit, this.reactions, { ...options, isLetIn: () => !!account.device, reread, withdraw });
    this.writer = new Writer(client, account, this.of, audit);
  }

  get status(): Status {
    const { log, user: me, doubts } = this.of;
    const { mustConfirm } = this.writer.maker;
    const awaitsReadmission = (user: string) => user !== me && (log.hasReset(user) || user === mustConfirm);
    const ghosts = [...log.listed.keys()].filter((user) => !log.role(user));
    const anew = log.present.filter(awaitsReadmission).map((user) => ({ user, denied: log.logs(user).denied }));
    const outside = !!this.account.device && log.listed.has(me) && (!log.role(me) || log.hasReset(me) || !!mustConfirm);
    const mayLetIn = (ghosts.length > 0 && mayMove(log.acting(me), writer)) || anew.some(({ user }) => log.roleOnReturn(me, user));
    return { ...doubts, title: log.title, ghosts, anew, outside, mayLetIn: !!mustConfirm || (mayLetIn && !outside && log.role(me) >= writer) };
  }

  async answer(request: Request): Promise<unknown> {
    const { type, id = "", target = 0, text = "", mentions } = request;
    if (harmless.includes(type)) return this.client.ask(request);
    if (type === "react" && !(await this.reactions.isKnown(text))) {
      throw new Refusal("invalid", "this emoji cannot be used as a reaction in an encrypted conversation: choose another one");
    }
    switch (type) {
      case "info":
        return this.info(request);
      case "reactions":
        return this.reactors(request as { text?: string }, target);
      case "edit":
        return this.writer.change(type, target, id, text, mentions, request as Partial<Revision>);
      case "react":
        if (!request["action"]) return this.writer.change(type, target, id, text);
        if (!text) throw new Refusal("invalid", "the reaction to add or remove is empty");
        if (request["action"] === "remove") return this.writer.removeReaction(target, id, await this.ownTags(target, text));
        return this.writer.addReaction(target, id, text, () => this.ownTags(target, text));
      case "erase":
        return this.writer.change(type, target, id, text, mentions);
      case "create":
        return this.writer.create(request as Partial<CreateOptions>);
      case "members":
        return this.writer.members(request["changes"] as Change[], id);
      case "alter":
        if (request["title"] && request["title"] !== this.of.log.title) await this.writer.key({ title: String(request["title"]) });
        return this.client.ask(request);
      default:
        throw new Refusal("forbidden", `the ${type} request is not supported in encrypted conversations`);
    }
  }

  /** Fetches an encrypted history page, together with the conversation's keys. */
  async fetchPage(request: HistoryOptions): Promise<Page> {
    const { of } = this;
    const members = async () => of.log.direct ?? lastWriters(this.options.store, of);
    const fetchKeys = async () => (of.source.readAt < 0 ? of.fetch(await members()) : request.before || of.fetch());
    const [page] = await Promise.all([this.client.ask<Page>({ ...request, type: "history", conv: this.conv }), fetchKeys()]);
    return page;
  }

  /** Retries decryption after the device or the conversation got new keys. */
  async tryAgain(): Promise<void> {
    await this.of.secrets.tryAgain();
    this.reactions.tryAgain();
    this.reader.tryAgain();
  }

  changed(): void {
    const { log } = this.of;
    this.account.memory.note(log);
    if (this.keys && log.number > this.keys) void this.tryAgain();
    this.keys = log.number;
    if (!this.closed) this.timer ??= setTimeout(() => this.tend(), Math.random() * tendWithin);
    this.options.emit("conversation", this.conv);
  }

  /** Stops background work, and resolves when pending writes to the storage have finished. */
  async close(): Promise<void> {
    this.closed = true;
    clearTimeout(this.timer);
    await this.tending;
  }

  /**
   * Replaces a key that another member created with bad wrapped keys or links. If that fails, the next message tries
   * again.
   */
  private tend(): void {
    const { of, account } = this;
    const mend = async () => {
      // A device that cannot decrypt the user's own key could not decrypt the new conversation key either.
      const { key } = account.log.at(account.log.endOfLife(of.log.standing(of.user).number));
      if (await account.secrets.of(key)) await this.writer.mend(["unopened", "unreached"]);
    };
    this.timer = undefined;
    this.tending = keepDigest(this.options.store, of).catch(() => {});
    if (of.log.number && this.writer.maker.mayWrite) mend().catch(() => {});
  }

  private async info(request: Request): Promise<Info> {
    const { of } = this;
    const [info] = await Promise.all([this.client.ask<Info>(request), of.sync()]);
    await of.directory.readUsers(of.log.present, membersReadFor); // to detect key resets
    return { ...info, title: of.log.title || undefined };
  }

  /** Returns the tags under which the user has reacted to a message with an emoji. */
  private async ownTags(target: number, emoji: string): Promise<string[]> {
    const { notes } = await this.client.ask<Page>({ type: "history", conv: this.conv, view: "messages", before: target + 1, limit: 1 });
    await this.of.sync();
    if (!this.account.device || !this.of.log.role(this.of.user)) {
      throw new Refusal("forbidden", "only a member's approved device can choose a reaction to remove: react with an empty emoji to remove the latest");
    }
    return notes?.[0]?.seq === target ? this.reactions.ownTags(notes[0], emoji) : [];
  }

  /** Lists who reacted. The filtering by emoji runs on the device, because one emoji has several tags. */
  private async reactors({ text, limit = 200, before }: { text?: string; limit?: number; before?: string }, target: number): Promise<Reactors> {
    const who: Reactors["who"] = [];
    await this.of.sync();
    for (let pages = 0; pages < reactorPagesMax; pages++) {
      const page = await this.client.ask<Reactors>({ type: "reactions", conv: this.conv, target, before, limit: text ? undefined : limit });
      const emoji = await this.reactions.emojiOf(target, page.who.map((one) => one.text));
      who.push(...page.who.map(({ user }, i) => ({ user, text: emoji[i]! })).filter((one) => one.text && (!text || sameReaction(one.text, text))));
      before = who.length > limit ? who[limit - 1]!.user : page.before;
      if (!before || who.length >= limit) break;
    }
    // The next page starts after a user, so this one must have all of that user's reactions.
    return { conv: this.conv, who: who.filter(({ user }, i) => i < limit || user === before), ...(before && { before }) };
  }
}
