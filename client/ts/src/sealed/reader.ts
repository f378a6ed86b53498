// Decrypts and verifies the entries and notes of a private conversation.
import type { HistoryOptions } from "../client.js";
import type { ChatError } from "../errors.js";
import { structureOf } from "../message.js";
import type { Entry, Note, Page } from "../protocol.js";
import type { Audit } from "./audit.js";
import { present, type TextType } from "./content.js";
import type { Conversation } from "./conversation.js";
import { isLogged } from "./directory.js";
import type { Reactions } from "./reactions.js";
import { Recent } from "./recent.js";
import { idOf, openText, type Stored, type Text } from "./text.js";

/**
 * The reason why an entry could not be decrypted.
 *
 *   - `locked`: this device is not approved.
 *   - `no_key`: this device does not have the entry's key, possibly only for now.
 *   - `invalid`: the entry failed verification.
 */
export type Unreadable = "locked" | "no_key" | "invalid";

/** A decrypted entry of a private conversation. An edit that cannot be decrypted has the type `ignored`. */
export interface OpenedEntry extends Entry {
  /** The encrypted entry, as the server stores it. */
  stored?: Entry;
  /** Set if the entry could not be decrypted or verified. */
  unreadable?: Unreadable;
  /**
   * The number of preceding entries that the sender had not seen. It is set only if there are at least 20, or the first of
   * them is at least an hour older than this entry.
   */
  late?: number;
}

export interface ReaderOptions {
  /** Whether pages are returned before their Merkle proofs are verified. */
  eager: boolean;
  isLetIn(): boolean;
  /** Called when entries that were already returned may now decrypt differently. */
  reread(): void;
  /** Called when a message that was returned before verification turns out to be invalid. */
  withdraw(): void;
  /** A cache of decrypted messages for all conversations. Search as you type reads the same messages on every keystroke. */
  opened: Recent<string, { stored: Stored; text: Text }>;
}

type Read = Text | Unreadable | undefined;

const entriesKept = 8192;
const cachedMax = 4096; // longest ciphertext that is cached, in characters
const lookBack = 1000; // entries searched for the original of a replayed message
const lateEntries = 20;
const lateTime = 3_600_000;
// Copy only these fields. The Merkle leaf does not cover fields that a malicious server invents, and an
// application may interpret them (such as `note`).
const outerFields = ["seq", "msg_no", "time", "sender", "device", "id", "type", "was", "target", "only", "body_hash", "salt"];

function hasText({ type, target, text }: Entry): boolean {
  return type === "message" || (type === "edit" && target !== 1) || (!!text && (type === "react" || type === "redact"));
}

export class Reader {
  private misses = 0; // messages that could not be decrypted because a key was missing
  private told = 0; // the value of `misses` at the last `reread`
  private arrivals = 0; // how often new keys have become available

  private readonly met = new Recent<number, { sender: string; time: number }>(entriesKept);
  private readonly firsts = new Recent<string, number>(entriesKept); // the lowest seq for each sender and message ID
  private readonly rejected = new Recent<number, true>(entriesKept); // entries whose signed Merkle root is inconsistent

  constructor(
    private readonly of: Conversation,
    private readonly audit: Audit,
    private readonly reactions: Reactions,
    private readonly options: ReaderOptions,
  ) {}

  /** Decrypts a history page. Without `request`, as in a search, it skips Merkle proofs and reactions. */
  async page(page: Page, request?: HistoryOptions): Promise<Page> {
    const { entries, notes = [] } = page;
    const reacted = request && notes.some(({ reactions }) => reactions?.length); // reactions may use any later key
    await this.of.upTo(Math.max(reacted ? page.head : 0, entries.at(-1)?.seq ?? 0, ...notes.map(({ edit = 0 }) => edit)));
    const given = this.watchKeys();
    const texts = await this.readAll(entries);
    const check = () => this.check(this.audit.page(request!, page), entries, texts);
    if (request && !this.options.eager) await check();
    const opened = await this.shape(entries, texts);
    const messages = new Map(opened.map((entry) => [entry.seq, entry]));
    const clear = await Promise.all(notes.map((note) => this.note(note, messages.get(note.seq), !!request)));
    if (request && this.options.eager) {
      const shown = entries.filter((entry, i) => typeof texts[i] === "object" && this.counts(entry, texts[i]));
      const fell = () => entries.some((entry, i) => shown.includes(entry) && !this.counts(entry, texts[i] as Text));
      check().then(() => fell() && this.options.withdraw(), () => {}); // failures are reported through the conversation's status
    }
    return given({ ...page, entries: opened, ...(page.notes && { notes: clear }) });
  }

  /** Decrypts the next entries of a subscription, which should start at `from`. */
  async live(entries: Entry[], from: number): Promise<OpenedEntry[]> {
    const { source } = this.of;
    for (const entry of entries) if (entry.seq === source.head + 1 && !isLogged(entry)) source.head++;
    await this.of.upTo(entries.at(-1)!.seq);
    const given = this.watchKeys();
    const texts = await this.readAll(entries);
    await this.check(this.audit.live(entries, from), entries, texts);
    return given(await this.shape(entries, texts));
  }

  /** Handles new keys, with which previously unreadable messages may now be decrypted. */
  tryAgain(): void {
    this.arrivals++;
    if (this.told === this.misses) return;
    this.told = this.misses;
    this.options.reread();
  }

  /**
   * Returns a function to pass the result through. If keys arrived during decryption, it schedules `reread` for after the
   * caller has the result.
   */
  private watchKeys(): <T>(answer: T) => T {
    const { arrivals, misses } = this;
    return (answer) => {
      if (arrivals !== this.arrivals && misses !== this.misses) setTimeout(() => this.options.reread());
      return answer;
    };
  }

  private async readAll(entries: Entry[]): Promise<Read[]> {
    this.meet(entries);
    const readAgain = new Map<string, Promise<void>>();
    const read = async (entry: Entry) => {
      if (!hasText(entry)) return undefined;
      const { seq, type, target = 0, sender, text = "" } = entry;
      if (type === "edit" && !this.met.has(target)) this.meet(await this.audit.read(target, target));
      if (type === "edit" && this.met.get(target)?.sender !== sender) return "invalid";
      return this.read({ seq, type: type as TextType, target, sender, text }, readAgain);
    };
    return Promise.all(entries.map(read));
  }

  private async read(stored: Stored, readAgain = new Map<string, Promise<void>>()): Promise<Text | Unreadable> {
    const { conv, log, secrets, directory } = this.of;
    const { seq, sender } = stored;
    const cached = this.options.opened.get(`${conv} ${seq}`);
    if (cached && (["type", "target", "sender", "text"] as const).every((field) => cached.stored[field] === stored[field])) return cached.text;
    let text = await openText(log, secrets, stored);
    if (text === "unknown_device") {
      if (!readAgain.has(sender)) readAgain.set(sender, directory.readUsers([sender]));
      await readAgain.get(sender);
      text = await openText(log, secrets, stored);
    }
    if (text === "no_secret") {
      this.misses++;
      return this.options.isLetIn() ? "no_key" : "locked";
    }
    if (typeof text === "string") return "invalid";
    if (stored.text.length <= cachedMax) this.options.opened.set(`${conv} ${seq}`, { stored, text });
    return text;
  }

  private meet(entries: Entry[]): void {
    for (const entry of entries) {
      const { seq, sender, time, type } = entry;
      if (!this.met.has(seq)) this.met.set(seq, { sender, time });
      const id = type === "erased" ? entry.id?.replaceAll("-", "").toLowerCase() : hasText(entry) && idOf(entry.text ?? "");
      if (id && !(this.firsts.get(`${sender} ${id}`)! <= seq)) this.firsts.set(`${sender} ${id}`, seq);
    }
  }

  private counts({ seq, sender }: Entry, { id }: Text): boolean {
    return !this.rejected.has(seq) && !(this.firsts.get(`${sender} ${id}`)! < seq);
  }

  /** Waits for the entries' proofs, and then checks each message's signed root and that it is not a replay. */
  private async check(proven: Promise<Entry[]>, entries: Entry[], texts: Read[]): Promise<void> {
    try {
      this.meet(await proven);
      const written = entries.flatMap((entry, i) => (typeof texts[i] === "object" ? [{ ...entry, ...texts[i] }] : []));
      const roots = new Map<string, Promise<boolean>>();
      const checkRoot = async ({ seq, sender, time, seen, root }: (typeof written)[number]) => {
        if (!roots.has(seen + root)) roots.set(seen + root, this.audit.has(seen, root));
        if (await roots.get(seen + root)) return;
        this.rejected.set(seq, true);
        this.of.doubt({ split: { user: sender, since: time } });
      };
      await Promise.all([this.meetBefore(written), ...written.filter(({ seen }) => seen).map(checkRoot)]);
    } catch (error) {
      const { code, retry } = error as ChatError;
      if (retry || code === "corrupt") throw error;
      this.of.doubt({ unchecked: true });
      if (!this.options.eager) throw error;
    }
  }

  /**
   * Fetches the entries between each message and the last entry that its sender had seen. The original of a replay would
   * be among them.
   */
  private async meetBefore(texts: { seq: number; seen: number }[]): Promise<void> {
    const spans: [from: number, to: number][] = [];
    for (const { seq, seen } of texts) {
      let [from, to] = [Math.max(seen, this.of.log.keyBefore(seq)!.seq, seq - lookBack, spans.at(-1)?.[1] ?? 0) + 1, seq - 1];
      while (from <= to && this.met.has(from)) from++;
      while (from <= to && this.met.has(to)) to--;
      if (from <= to) spans.push([from, to]);
    }
    for (const [from, to] of spans) this.meet(await this.audit.read(from, to));
  }

  private shape(entries: Entry[], texts: Read[]): Promise<OpenedEntry[]> {
    return Promise.all(entries.map((entry, i) => this.entry(entry, typeof texts[i] === "object" && !this.counts(entry, texts[i]) ? "invalid" : texts[i])));
  }

  /**
   * Builds the decrypted entry. Content comes only from what the sender signed, never from fields that the server
   * supplies.
   */
  private async entry(stored: Entry, read: Read): Promise<OpenedEntry> {
    const { type, seq, time, target = 0, text: sealed = "", title } = stored;
    const entry = Object.fromEntries(Object.entries(stored).filter(([field]) => outerFields.includes(field))) as Entry;
    if ((isLogged(stored) && type !== "key") || (type === "edit" && target === 1)) return stored;
    const text = typeof read === "object" ? read : undefined;
    const opened: OpenedEntry = { ...entry, stored, ...(typeof read === "string" && { unreadable: read }) };
    const { text: clear = "", content_type, mentions, everyone, attachments } = text?.content ?? {};
    const { thread, mentions: named, more, streamed } = structureOf({ ...stored, type: "message" });
    const withTitle = (fields: object) => (Object.keys(fields).length ? { title: JSON.stringify(fields) } : {});
    if (type === "react") {
      if (text) this.reactions.learn(target, sealed.split(".")[0]!, clear);
      return { ...opened, text: clear, ...present({ title: (await this.reactions.emojiOf(target, [title]))[0] }) };
    }
    if (type === "edit" && !text) return { ...opened, type: "ignored" };
    if (type === "edit") {
      const replaced = mentions || named ? { mentions: mentions ?? [] } : {};
      return { ...opened, text: clear, ...present({ content_type }), ...withTitle({ ...replaced, ...present({ more, streamed }) }) };
    }
    if (type !== "message") return { ...opened, ...withTitle(present({ thread })) };
    const missed = text?.seen ? seq - 1 - text.seen : 0;
    const late = missed >= lateEntries || (missed && time - (this.met.get(text!.seen + 1)?.time ?? time) >= lateTime) ? missed : 0;
    return { ...opened, text: clear, ...present({ content_type, late }), ...withTitle(present({ mentions, attachments, thread, everyone, more })) };
  }

  private async note(note: Note, message: OpenedEntry | undefined, withReactions: boolean): Promise<Note> {
    const { text, edit, edited, preview: _preview, reactions: _reactions, own: _own, own_others: _more, content_type: _type, data_json: _data, ...kept } = note;
    // The server must not supply what nobody has signed.
    const rest = { ...kept, mentions: undefined, buttons: undefined, poll_closed: undefined, call: undefined };
    const reactions = withReactions ? await this.reactions.ofNote(note) : {};
    if (!edit || !message || message.unreadable === "invalid") return present({ ...rest, ...reactions });
    // The server omitted the text because it did not fit in the page.
    if (text === undefined) return present({ ...rest, ...reactions, edit, edited });
    const read = await this.read({ seq: edit, type: "edit", target: note.seq, sender: message.sender, text });
    if (typeof read !== "object") return present({ ...rest, ...reactions });
    const { content_type, mentions } = read.content;
    return { ...present({ ...rest, ...reactions, content_type, mentions }), text: read.content.text, edit, edited };
  }
}
