// Verifies that all entries shown of a conversation, and the roots that senders signed, belong to one Merkle
// tree.
import type { Client, HistoryOptions } from "../client.js";
import type { ChatError } from "../errors.js";
import { leafOf } from "../leaf.js";
import { isPrefix, Tree, treeOfLast } from "../merkle.js";
import type { Entry, Info, Page, Proof } from "../protocol.js";
import { Refusal } from "./bytes.js";
import type { Conversation } from "./conversation.js";
import { countBelow } from "./convlog.js";
import { isLogged } from "./directory.js";
import { Recent } from "./recent.js";

const rootsMax = 256;
const fillMax = 2000; // maximum entries fetched to check what a view omitted
const pageMax = 200;
const gapsMax = 4; // a page with more gaps than this is filled with one request

export class Audit {
  private tree: Tree | undefined;
  private readonly peaks = new Recent<number, string[]>(rootsMax); // by tree size; roots are computed on demand

  constructor(
    private readonly client: Client,
    private readonly of: Conversation,
  ) {}

  /** The size and root of the history that this device has seen, which it signs into its messages. */
  get shown(): { seen: number; root: string } {
    return { seen: this.tree?.size ?? 0, root: this.tree?.root() ?? "" };
  }

  /** Fetches the entries in an inclusive range, without decrypting them. */
  async read(from: number, to: number): Promise<Entry[]> {
    const all: Entry[] = [];
    for (let after = from - 1; after < to; ) {
      const { entries } = await this.client.ask<Page>({ type: "history", conv: this.of.conv, after, limit: Math.min(pageMax, to - after) });
      const fresh = entries.filter(({ seq }) => seq > after && seq <= to);
      all.push(...fresh);
      after = fresh.at(-1)?.seq ?? to;
    }
    return all;
  }

  /**
   * Verifies a history page, and returns its entries together with those that the view omitted. Throws `corrupt` on
   * failure.
   */
  async page({ view, before, after, around, time }: HistoryOptions, { entries, head, more, ...page }: Page): Promise<Entry[]> {
    const [from, to] = [page.from ?? entries[0]?.seq, page.to ?? entries.at(-1)?.seq];
    if (!from || !to || to - from > fillMax || (view && view !== "messages" && view !== "timeline")) return this.runs(entries);
    const toHead = !more || [after, around, time].every((bound) => bound === undefined);
    const omitted = view ? await this.omitted(entries, from, to) : [];
    if (omitted.some(({ type, only }) => type === "message" && !(only && view === "timeline"))) this.lie();
    const whole = omitted.length ? [...omitted, ...entries].sort((a, b) => a.seq - b.seq) : entries;
    await this.complete(whole, after === undefined ? from : after + 1, before ? Math.min(before - 1, head) : toHead ? head : to);
    return this.runs(whole);
  }

  /** Verifies the entries of a subscription, which should start at `from`. Throws `corrupt` on failure. */
  async live(entries: Entry[], from: number): Promise<Entry[]> {
    await this.complete(entries, from, entries.at(-1)!.seq);
    return this.runs(entries);
  }

  /** Returns whether a root is consistent with the history that this device has seen. */
  async has(size: number, root: string): Promise<boolean> {
    const peaks = this.peaks.get(size);
    if (peaks) return new Tree(size, peaks).root() === root;
    const own = { size: this.tree!.size, root: this.tree!.root() };
    const [old, now] = size <= own.size ? [{ size, root }, own] : [own, { size, root }];
    const { path } = await this.proof({ from_size: old.size, size: now.size });
    return isPrefix(old.size, now.size, old.root, now.root, path);
  }

  /** Fetches the entries in an inclusive range that are not in `entries`. */
  private async omitted(entries: Entry[], from: number, to: number): Promise<Entry[]> {
    const given = new Set(entries.map(({ seq }) => seq));
    const gaps: [from: number, to: number][] = [];
    let next = from;
    for (const seq of [...given, to + 1]) {
      if (seq > next && next <= to) gaps.push([next, Math.min(seq - 1, to)]);
      next = Math.max(next, seq + 1);
    }
    const spans: typeof gaps = gaps.length > gapsMax ? [[gaps[0]![0], gaps.at(-1)![1]]] : gaps;
    return (await Promise.all(spans.map((span) => this.read(...span)))).flat().filter(({ seq }) => !given.has(seq));
  }

  /** Checks for omitted entries. Gaps are allowed only where the user was not a member, or where entries have expired. */
  private async complete(entries: Entry[], from: number, to: number): Promise<void> {
    const { of } = this;
    if (of.source.head < to) await of.fetch();
    let next = from;
    for (const [i, seq] of [...entries.map((entry) => entry.seq), to + 1].entries()) {
      if (seq > next && of.wasListed(next, seq - 1) && ((i > 0 && !this.endsStay(entries[i - 1]!)) || !(await this.hasExpired(next, seq)))) this.lie();
      next = seq + 1;
    }
  }

  /** Returns whether an entry removed the user. Retention never hides such an entry from that user. */
  private endsStay({ type, changes }: Entry): boolean {
    return type === "member_removed" && !!changes?.some(({ user }) => user === this.of.user);
  }

  /**
   * Returns whether the entries before `before` have plausibly expired. If the server has just returned the preceding
   * entry, only a retention setting can explain the gap.
   */
  private async hasExpired(from: number, before: number): Promise<boolean> {
    const { conv } = this.of;
    const [older] = (await this.client.ask<Page>({ type: "history", conv, before, limit: 1 })).entries;
    if (older && !(this.endsStay(older) && older.seq < from)) return false;
    if (!this.peaks.has(from - 1)) return true;
    // A former member cannot read the settings.
    const info = await this.client.ask<Info>({ type: "info", conv }).catch((error: ChatError) => (error.code === "not_found" ? null : Promise.reject(error)));
    if (!info || info.retention_ms) return true;
    const later = await this.read(before, before + fillMax); // a retention that was turned off since has left a visible entry
    return later.length > fillMax || later.some(({ type, target, text }) => type === "edit" && target === 1 && text?.includes('"retention_ms"'));
  }

  private async runs(entries: Entry[]): Promise<Entry[]> {
    const runs: Entry[][] = [];
    for (const [i, entry] of entries.entries()) {
      const previous = entries[i - 1]?.seq ?? -1;
      if (!(entry.seq > previous)) this.lie();
      if (entry.seq > previous + 1) runs.push([]);
      runs.at(-1)!.push(entry);
    }
    if (runs.length) await this.run(runs.pop()!); // verify the last run first, so that the others need not extend the tree
    await Promise.all(runs.map((run) => this.run(run)));
    return entries;
  }

  private async run(entries: Entry[]): Promise<void> {
    const first = entries[0]!.seq;
    const base = this.tree?.size === first - 1 ? this.tree : undefined;
    const path = base ? [] : await this.peaksBefore(first);
    const leaves = entries.map((entry) => this.leaf(entry));
    const tree = base ? new Tree(base.size, [...base.peaks]) : (treeOfLast(first, leaves[0]!, path) ?? this.lie());
    const peaks = leaves.map((leaf, i) => {
      if (first + i > tree.size) tree.append(leaf);
      return [...tree.peaks];
    });
    // The tree may grow while a proof is being fetched.
    for (let tied = base; this.tree && tied !== this.tree && !(tied && tied.size >= tree.size); ) {
      tied = this.tree;
      if (!(await this.has(tree.size, tree.root()))) this.lie();
    }
    if (tree.size > (this.tree?.size ?? 0)) this.tree = tree;
    peaks.forEach((some, i) => this.peaks.set(first + i, some));
  }

  /** Returns the leaf hash of an entry. Key and membership entries must match those in the responses to `keys`. */
  private leaf(entry: Entry): string {
    const { conv, source } = this.of;
    // Ignore `stored`, which a malicious server could set to substitute another entry.
    const hash = (one: Entry) => leafOf(conv, { ...one, stored: undefined });
    const leaf = hash(entry);
    const next = source.entries[countBelow(source.entries, entry.seq, ({ seq }) => seq)];
    if (next?.seq === entry.seq ? hash(next) !== leaf : isLogged(entry)) this.lie();
    return leaf;
  }

  /**
   * Returns the peaks of the tree before an entry, smallest first. The entry's inclusion proof also has them, but is
   * unavailable after it expires.
   */
  private async peaksBefore(seq: number): Promise<string[]> {
    if (seq === 1) return [];
    const { path, from_root = "" } = await this.proof({ from_size: seq - 1, size: seq });
    return path.length > 1 ? path.filter((_, i) => i !== 1) : [from_root]; // the second hash is the entry's own leaf
  }

  private proof(of: object): Promise<Proof> {
    return this.client.ask({ type: "proof", conv: this.of.conv, ...of });
  }

  private lie(): never {
    this.of.doubt({ broken: true });
    throw new Refusal("corrupt", "the server omitted or modified entries of this conversation: contact its operator");
  }
}
