// Follows the log of one private conversation, with the logs of the users that it names.
import { parsed } from "./bytes.js";
import { ConvLog, ConvSecrets } from "./convlog.js";
import { patiently, Source, type Directory } from "./directory.js";
import { readConvBody, readStatement } from "./statement.js";
import type { UserSecrets } from "./userlog.js";

/** What has gone wrong in a conversation. */
export interface Doubts {
  /** The service has not given a log for a minute, and the client goes on asking. */
  waiting?: boolean;
  /** That user and this device are shown different things, since that time. One of the user and the service lies. */
  split?: { user: string; since: number };
  /** The service has left something out, or has contradicted itself. This device writes nothing here. */
  broken?: boolean;
  /** The service has refused proofs. */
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

  /** Asks for what is new, and judges as much of it as is possible without waiting. To know the likely members saves a round trip. */
  async fetch(members = this.log.direct ?? []): Promise<void> {
    await this.directory.readUsers(members, Infinity, [this.source]);
    await this.advance();
  }

  /** Judges all that stands before a seq, or at it. */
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

  /** Judges all that there is now. */
  async sync(): Promise<void> {
    await this.fetch();
    await this.upTo(this.source.head);
  }

  /** Whether the service calls the user a member at some seq from one to another. */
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
