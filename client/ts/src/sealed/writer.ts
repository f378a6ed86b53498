// Sends messages, edits and membership changes to one private conversation.
import type { Client, CreateOptions } from "../client.js";
import type { ChatError } from "../errors.js";
import { newID } from "../ids.js";
import type { Outgoing, Revision } from "../message.js";
import type { Ack, Change } from "../protocol.js";
import { userGroupsOf } from "../state/user-groups.js";
import { triesMax, type Account } from "./account.js";
import type { Audit } from "./audit.js";
import { Refusal } from "./bytes.js";
import { contentBytes, faultOf, present, type Content, type SealedAttachment, type TextType } from "./content.js";
import type { Conversation } from "./conversation.js";
import { Maker, type Need, type Plan } from "./maker.js";
import { queue } from "./secret.js";
import { membersMax } from "./statement.js";
import { sealText } from "./text.js";

// Removing a tag that belongs to no reaction gets an acknowledgment, without revealing which tags stand for the same emoji.
const unusedTag = "AAAAAAAAAAAAAAAA";

const contentMax = 290 << 10; // keeps the ciphertext within 400 KiB
const changesMax = 100; // membership changes per request
const uploadsMax = 10; // uploads per message
const membersReadFor = 60_000; // ms to cache the members' key logs; a user who removes a device rotates the keys
const doubted = ["corrupt", "rolled_back"]; // codes for a server that contradicts its earlier responses

/**
 * Returns whether an error means that this device cannot send here. The user can still leave, and delete their messages
 * and reactions.
 */
function cannotWrite(error: unknown): boolean {
  return error instanceof Refusal && ["locked", "outside", "forbidden", "not_found", ...doubted].includes(error.code);
}

export class Writer {
  readonly maker: Maker;
  private readonly inTurn = queue();

  constructor(
    private readonly client: Client,
    account: Account,
    private readonly of: Conversation,
    private readonly audit: Audit,
  ) {
    this.maker = new Maker(client, account, of);
  }

  /** Encrypts a message and returns the fields of its `send` request. */
  async message(message: Outgoing, stale: boolean): Promise<{ id: string }> {
    const { conv, id, target, only, forward, content_type, text, mentions, everyone, data, more } = message;
    if (data) throw dataRefusal();
    if (message.buttons || message.click || message.poll) throw controlsRefusal();
    if (forward) throw new Refusal("invalid", "messages cannot be forwarded to an encrypted conversation: send the text as a new message");
    let attachments: SealedAttachment[] = message.attachments ?? [];
    const uploadsOf = () => attachments.flatMap(({ file, sealed_preview }) => (sealed_preview ? [file, sealed_preview.file] : [file]));
    // The server keeps only the uploads that a message references, and limits their number. Drop previews from
    // the end to fit.
    for (let i = attachments.length - 1; i >= 0 && uploadsOf().length > uploadsMax; i--) {
      attachments = attachments.map((one, at) => (at === i ? { ...one, sealed_preview: undefined } : one));
    }
    const content = { content_type, text, mentions, everyone, attachments };
    const sealed = await this.seal("message", target ?? 0, id, content, stale);
    const uploads = uploadsOf().map((file) => ({ file, name: "sealed" }));
    const frame = { conv, id, text: sealed, ...present({ target, only, mentions: await this.notifiable(mentions), everyone, attachments: uploads, more }) };
    return frame;
  }

  /**
   * Returns the mentions that refer to members or user groups. Any word after an at sign is parsed as a mention, so sending the others
   * would leak plaintext.
   */
  private async notifiable(mentions?: string[]): Promise<string[] | undefined> {
    const groups = userGroupsOf(this.client);
    if (mentions?.some((name) => !this.of.log.role(name))) await groups.refresh();
    return mentions?.filter((name) => this.of.log.role(name) || groups.all.has(name.toLowerCase()));
  }

  /** Encrypts and sends an `edit`, `erase` or `react` request. */
  async change(type: "edit" | "erase" | "react", target: number, id: string, text = "", mentions?: string[], edit: Partial<Revision> = {}): Promise<Ack> {
    const { content_type, data, more } = edit;
    if (data) throw dataRefusal();
    if (edit.buttons) throw controlsRefusal();
    const takesBack = type !== "edit" && !text;
    return this.withCurrentKey(async (again) => {
      const sealed = await this.seal(type === "erase" ? "redact" : type, target, id, { text, mentions, content_type }, again).catch((error) => {
        if (!takesBack || !cannotWrite(error)) throw error;
        return type === "react" ? "" : undefined;
      });
      return this.client.ask({ type, conv: this.of.conv, id, target, text: sealed, mentions: await this.notifiable(mentions), more });
    });
  }

  /**
   * Adds a reaction unless the user has it under any key, which the server cannot tell. It looks after encrypting: a reaction that another
   * device adds later either has the same tag, or has a newer key that makes the server reject this attempt.
   */
  addReaction(target: number, id: string, emoji: string, ownTags: () => Promise<string[]>): Promise<Ack> {
    return this.withCurrentKey(async (again) => {
      const text = await this.seal("react", target, id, { text: emoji }, again);
      if ((await ownTags()).length) return this.removeReaction(target, id, []);
      return this.client.ask({ type: "react", conv: this.of.conv, id, target, text, action: "add" });
    });
  }

  /** Removes the user's reactions that have the given tags. */
  async removeReaction(target: number, id: string, [text = unusedTag, ...more]: string[]): Promise<Ack> {
    const ack = await this.client.ask<Ack>({ type: "react", conv: this.of.conv, id, target, text, action: "remove" });
    return more.length ? this.removeReaction(target, newID(), more) : ack;
  }

  /** Repeats an attempt to encrypt and send while the server reports that its key is outdated. */
  private async withCurrentKey(attempt: (again: boolean) => Promise<Ack>): Promise<Ack> {
    for (let tries = 1; ; tries++) {
      try {
        return await attempt(tries > 1);
      } catch (error) {
        if ((error as ChatError).code !== "stale_key" || tries >= triesMax) throw error;
      }
    }
  }

  create(options: Partial<CreateOptions>): Promise<Ack> {
    return this.inTurn(() => this.found(options));
  }

  async members(changes: Change[], id: string): Promise<Ack> {
    const { conv, user } = this.of;
    if (!changes?.length) throw new Refusal("invalid", "the list of member changes is empty");
    if (changes.some(({ role }) => role !== "none")) return this.inTurn(() => this.inSteps(changes));
    // A removal needs no key, so a member cannot block it by racing with new keys.
    const remove = (id: string, at: number) => this.client.ask<Ack>({ type: "members", conv, id, changes: changes.slice(at, at + changesMax) });
    let ack = await remove(id, 0);
    for (let at = changesMax; at < changes.length; at += changesMax) ack = await remove(newID(), at);
    if (changes.some((change) => change.user === user)) return ack;
    await this.mend().catch((error) => {
      if (!cannotWrite(error) || doubted.includes(error.code)) throw error; // otherwise the next member who sends rotates the key
    });
    // Check the log that `mend` has just read. If the server shows the removal only later, the key was not
    // rotated for it.
    if (changes.some((change) => this.of.log.role(change.user))) {
      throw new Refusal("corrupt", "the server acknowledged the removal, but still lists the member: treat the member as not removed");
    }
    return ack;
  }

  async key(plan: Plan): Promise<Ack> {
    return (await this.inTurn(() => this.maker.make(plan)))!;
  }

  /**
   * Creates a key if one is due for one of the given reasons. Without reasons, it refreshes the logs and accepts any
   * reason.
   */
  mend(reasons?: Need[]): Promise<void> {
    return this.inTurn(async () => {
      if (reasons && !reasons.includes((await this.maker.due())!)) return;
      await this.maker.make();
    });
  }

  private async found({ members = [], title, ...options }: Partial<CreateOptions>): Promise<Ack> {
    const { log, user, directory } = this.of;
    if (log.direct) {
      if (!log.direct.includes(user)) throw new Refusal("forbidden", "this encrypted conversation belongs to two other users");
      const changes = log.direct.map((one): Change => ({ user: one, role: "writer" }));
      return (await this.maker.make({ changes, create: { kind: "direct", to: log.direct.find((one) => one !== user) ?? user } }))!;
    }
    const others = members.filter((member) => member.user !== user);
    if (others.length >= membersMax) throw new Refusal("member_limit", "an encrypted conversation can have at most 500 members");
    const [first, later] = [others.slice(0, changesMax), others.slice(changesMax)];
    await directory.readUsers(later.map((member) => member.user));
    const keyless = later.map((member) => member.user).filter((one) => !directory.log(one).number);
    // Include users without keys, so that creation fails up front.
    const changes: Change[] = [{ user, role: "owner" }, ...first, ...later.filter((member) => keyless.includes(member.user))];
    const ack = await this.maker.make({ changes, title, create: { kind: "group", ...options, title, members: first } });
    if (later.length) await this.inSteps(later);
    return ack!;
  }

  private async inSteps(changes: Change[]): Promise<Ack> {
    let ack: Ack | undefined;
    for (let at = 0; at < changes.length; at += changesMax) ack = await this.maker.make({ changes: changes.slice(at, at + changesMax) });
    return ack!;
  }

  private async seal(type: TextType, target: number, id: string, content: Content, stale: boolean): Promise<string> {
    const fault = faultOf(type, content);
    if (fault) throw new Refusal(...fault);
    if (/\p{Surrogate}/u.test(content.text)) throw new Refusal("invalid_utf8", "the message text is not valid Unicode: it contains an unpaired surrogate");
    if (contentBytes(content).length > contentMax) throw new Refusal("too_large", "the message is too long for an encrypted conversation (limit: 290 KiB)");
    const digits = id.replaceAll("-", "").toLowerCase();
    if (!/^[\da-f]{32}$/.test(digits)) throw new Refusal("invalid", "the message ID must be a UUID");
    return this.inTurn(async () => {
      const { of, maker } = this;
      await (stale || !of.source.head || !maker.mayWrite ? of.sync() : of.upTo(of.source.head));
      if (!of.source.head) await this.begin(type);
      maker.signer();
      await of.directory.readUsers(of.log.present, membersReadFor);
      maker.check();
      for (let tries = 0; ; tries++) {
        const key = of.log.keys.at(-1);
        const due = await maker.due();
        const secret = key && key === of.log.keys.at(-1) && !due && (await of.secrets.of(key));
        if (secret) return sealText(key, secret, maker.signer(), type, target, { id: digits, ...this.audit.shown, content });
        if (tries >= triesMax) throw new Refusal("corrupt", "this device cannot decrypt the conversation keys that it creates");
        await maker.make();
      }
    });
  }

  /** Creates a direct conversation for its first message. */
  private async begin(type: TextType): Promise<void> {
    if (type !== "message" || !this.of.log.direct) throw new Refusal("not_found", "the conversation does not exist, or you are not a member");
    await this.found({}).catch((error: ChatError) => (error.code === "exists" ? this.of.sync() : Promise.reject(error)));
  }
}

function controlsRefusal(): Refusal {
  return new Refusal("forbidden", "an encrypted conversation cannot have buttons or polls, because they would not be encrypted");
}

function dataRefusal(): Refusal {
  return new Refusal("forbidden", "messages in an encrypted conversation cannot have custom data, because it would not be encrypted");
}
