// One private conversation of a Client: its parts, the requests that it answers, and what it does unasked.
import type { Client, CreateOptions, HistoryOptions } from "../client.js";
import type { Change, Info, Page, Reactors } from "../protocol.js";
import type { Timer } from "../retry.js";
import type { Storage } from "../storage.js";
import type { Account } from "./account.js";
import { Audit } from "./audit.js";
import { Refusal } from "./bytes.js";
import { Conversation, type Doubts } from "./conversation.js";
import { mayMove } from "./convlog.js";
import { keepDigest, lastWriters } from "./notice.js";
import { Reactions, sameEmoji, type EmojiTable } from "./reactions.js";
import { Reader, type ReaderOptions } from "./reader.js";
import { writer } from "./statement.js";
import { Writer } from "./writer.js";

/** What the signed statements say of a conversation. */
export interface Status extends Doubts {
  title: string;
  /** Whom the service calls members, though no member has added them. They read nothing. */
  ghosts: string[];
  /** Members who have started anew, and read nothing new until they are let back in. `denied`: an older device says that it was not they. */
  anew: { user: string; denied: boolean }[];
  /** This device is let in, but counts here only once another member lets its user in. */
  outside: boolean;
  /** Whether this user may let in one of `ghosts` or `anew`. */
  mayLetIn: boolean;
}

export interface RoomOptions extends Pick<ReaderOptions, "eager" | "opened"> {
  store: Storage;
  emoji: EmojiTable | undefined;
  emit(event: "conversation" | "reread" | "withdrawn", conv: string): void;
}

type Request = { type: string; id?: string; target?: number; text?: string; mentions?: string[] } & Record<string, unknown>;

// These have nothing that only members may know. All other requests are refused, also those of later versions.
const harmless = ["proof", "pin", "unpin", "delete", "thread", "follow", "unfollow", "mark_thread", "set"];
const tendWithin = 3000; // ms; at random, since all members could mend the same
const membersReadFor = 60_000;
const reactorPagesMax = 10;

export class Room {
  readonly of: Conversation;
  readonly reader: Reader;
  readonly writer: Writer;

  private readonly reactions: Reactions;
  private timer: Timer;
  private tending: Promise<unknown> = Promise.resolve();
  private keys = 0; // how many there were at the last look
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
    const hasStartedAnew = (user: string) => log.logs(user).endOfLife(log.standing(user).number) < log.logs(user).number;
    const ghosts = [...log.listed.keys()].filter((user) => !log.role(user));
    const anew = log.present.filter((user) => user !== me && hasStartedAnew(user)).map((user) => ({ user, denied: log.logs(user).denied }));
    const outside = !!this.account.device && log.listed.has(me) && (!log.role(me) || hasStartedAnew(me));
    const mayLetIn = (ghosts.length > 0 && mayMove(log.acting(me), writer)) || anew.some(({ user }) => log.roleOnReturn(me, user));
    return { ...doubts, title: log.title, ghosts, anew, outside, mayLetIn: mayLetIn && !outside && log.role(me) >= writer };
  }

  async answer(request: Request): Promise<unknown> {
    const { type, id = "", target = 0, text = "", mentions } = request;
    if (harmless.includes(type)) return this.client.ask(request);
    if (type === "react" && !(await this.reactions.isKnown(text))) {
      throw new Refusal("invalid", "this emoji cannot be used as a reaction in a private conversation: choose another one");
    }
    switch (type) {
      case "history":
        return this.history(request as HistoryOptions);
      case "info":
        return this.info(request);
      case "reactions":
        return this.reactors(request as { text?: string }, target);
      case "edit":
      case "erase":
      case "react":
        return this.writer.change(type, target, id, text, mentions);
      case "create":
        return this.writer.create(request as Partial<CreateOptions>);
      case "members":
        return this.writer.members(request["changes"] as Change[], id);
      case "alter":
        if (request["title"] && request["title"] !== this.of.log.title) await this.writer.key({ title: String(request["title"]) });
        return this.client.ask(request);
      default:
        throw new Refusal("forbidden", `the ${type} request is not supported in private conversations`);
    }
  }

  async history(request: HistoryOptions, checked = true): Promise<Page> {
    const { of } = this;
    const members = async () => of.log.direct ?? lastWriters(this.options.store, of);
    const fetchKeys = async () => (of.source.readAt < 0 ? of.fetch(await members()) : request.before || of.fetch());
    const [page] = await Promise.all([this.client.ask<Page>({ ...request, type: "history", conv: this.conv }), fetchKeys()]);
    return this.reader.page(page, checked ? request : undefined);
  }

  /** The device has other keys now, or the conversation has. */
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

  /** Resolves when nothing is being stored any more. */
  async close(): Promise<void> {
    this.closed = true;
    clearTimeout(this.timer);
    await this.tending;
  }

  /** Mends what another member has spoilt. If that fails, the next text tries again. */
  private tend(): void {
    const { of, account } = this;
    const mend = async () => {
      // A device that lacks the user's own secret could not open the next key either.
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
    await of.directory.readUsers(of.log.present, membersReadFor); // who has started anew
    return { ...info, title: of.log.title || undefined };
  }

  /** One emoji has several tags, so the device picks those who have sent it. */
  private async reactors({ text, limit = 200, before }: { text?: string; limit?: number; before?: string }, target: number): Promise<Reactors> {
    const who: Reactors["who"] = [];
    await this.of.sync();
    for (let pages = 0; pages < reactorPagesMax; pages++) {
      const page = await this.client.ask<Reactors>({ type: "reactions", conv: this.conv, target, before, limit: text ? undefined : limit });
      const emoji = await this.reactions.emojiOf(target, page.who.map((one) => one.text));
      who.push(...page.who.map(({ user }, i) => ({ user, text: emoji[i]! })).filter((one) => one.text && (!text || sameEmoji(one.text, text))));
      before = who.length > limit ? who[limit - 1]!.user : page.before;
      if (!before || who.length >= limit) break;
    }
    return { conv: this.conv, who: who.slice(0, limit), ...(before && { before }) };
  }
}
