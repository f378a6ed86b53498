// Tracks the key and membership entries of one private conversation, and the key logs of the users that they
// refer to.
import { parsed } from "./bytes.js";
import { ConvLog, ConvSecrets } from "./convlog.js";
import { patiently, Source, type Directory } from "./directory.js";
import { readConvBody, readStatement } from "./statement.js";
import type { UserSecrets } from "./userlog.js";

/** Problems that were detected while verifying a conversation. */
export interface Doubts {
  /** The server has not returned a required key log for a minute. The client keeps retrying. */
  waiting?: boolean;
  /**
   * Since the given time, `user` and this device have seen different histories. Either that user or the server is
   * dishonest.
   */
  split?: { user: string; since: number };
  /** The server omitted entries or contradicted itself. This device no longer sends to the conversation. */
  broken?: boolean;
  /** The server rejected requests for Merkle proofs, so some entries are not verified. */
  unchecked?: boolean;
}

export class Conversation {
  readonly source: Source;
  readonly log: ConvLog;
  readonly secrets: ConvSecrets;
  readonly doubts: Doubts = {};

  constructor(
    readonly conv: string,
    readonly directory: Directory,
    readonly own: UserSecrets,
    private readonly changed: () => void = () => {},
  ) {
    this.source = new Source(conv);
    this.log = new ConvLog(conv, directory.log);
    this.secrets = new ConvSecrets(this.log, own);
  }

  get user(): string {
    return this.own.log.user;
  }

  doubt(doubts: Doubts): void {
    const was = JSON.stringify(this.doubts);
    Object.assign(this.doubts, doubts, this.doubts.split && { split: this.doubts.split });
    if (JSON.stringify(this.doubts) !== was) this.changed();
  }

  /** Fetches new entries and validates as many as possible without waiting. Passing the likely members saves a round trip. */
  async fetch(members = this.log.direct ?? []): Promise<void> {
    await this.directory.readUsers(members, Infinity, [this.source]);
    await this.advance();
  }

  /** Validates all key and membership entries up to and including `seq`. */
  async upTo(seq: number): Promise<void> {
    const { source } = this;
    const pause = patiently("a member's device keys");
    const judged = () => source.head >= seq && (source.entries[source.taken]?.seq ?? Infinity) > seq;
    try {
      for (let tries = 0; !judged(); tries++) {
        if (tries) await pause();
        await (source.head < seq ? this.fetch() : this.advance());
      }
    } catch (error) {
      if ((error as { code?: string }).code === "unavailable") this.doubt({ waiting: true });
      throw error;
    }
  }

  /** Fetches and validates all current key and membership entries. */
  async sync(): Promise<void> {
    await this.fetch();
    await this.upTo(this.source.head);
  }

  /** Returns whether the server lists the user as a member at any point in the given range. */
  wasListed(from: number, to: number): boolean {
    let since = 0;
    for (const { seq, type, changes } of this.source.entries) {
      if (seq > to || !changes?.some(({ user }) => user === this.user)) continue;
      if (type !== "member_removed") since ||= seq;
      else if (seq >= from && since) return true;
      else since = 0;
    }
    return since > 0;
  }

  private advance(): Promise<void> {
    const { source, log, directory } = this;
    return source.inTurn(async () => {
      const fresh = source.entries.slice(source.taken);
      if (!fresh.length) return;
      const named = fresh.flatMap(({ sender, text = "" }) => parsed(() => readStatement(this.conv, sender, text, readConvBody))?.body.items ?? []);
      await directory.readUsers(named.filter(({ user, number }) => number > directory.log(user).number).map(({ user }) => user));
      for (const entry of fresh) {
        const fault = await log.add(entry, source.boxes.get(entry.seq));
        if (typeof fault === "object") break;
        if (fault === "differs") this.doubts.split ??= { user: entry.sender, since: entry.time };
        source.taken++;
      }
      if (source.taken === source.entries.length) delete this.doubts.waiting;
      this.changed();
    });
  }
}
