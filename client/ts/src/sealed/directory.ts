// Fetches logs from the server, and keeps the users' key logs up to date.
import { ChatError } from "../errors.js";
import type { Box, Entry, KeyLog } from "../protocol.js";
import { jitter } from "../retry.js";
import { queue } from "./secret.js";
import { UserLog } from "./userlog.js";

/** Fetches logs with the `keys` request or the equivalent HTTP route. */
export type ReadKeys = (of: { conv: string; after: number }[]) => Promise<{ logs: KeyLog[] }>;

const logsMax = 200; // logs per request
const patience = 60_000;

export const isLogged = ({ type }: Entry): boolean => ["created", "key", "member_added", "member_removed", "role_changed"].includes(type);

/**
 * Returns a function that waits between retries, and throws `unavailable` after a minute. An unavailable log must not be
 * treated as invalid.
 */
export function patiently(what: string): () => Promise<void> {
  const until = performance.now() + patience;
  let tries = 0;
  return async () => {
    if (performance.now() > until) throw new ChatError("unavailable", `timed out waiting for the server to return ${what}`);
    await new Promise((again) => setTimeout(again, jitter(Math.min(tries++, 3))));
  };
}

/** The entries that the server has returned for one log, whether validated or not. */
export class Source {
  readonly entries: Entry[] = [];
  readonly boxes = new Map<number, Box[]>();
  /** The sequence number up to which no entry is missing; 0 if the log does not exist. */
  head = 0;
  /** When the log was last read to its end, from performance.now; negative if never. */
  readAt = -1;
  /** The number of entries that have been validated. */
  taken = 0;
  readonly inTurn = queue();

  constructor(readonly conv: string) {}

  get last(): number {
    return this.entries.at(-1)?.seq ?? 0;
  }

  /** Adds a response from the server, and returns whether it had new entries. */
  add({ entries = [], boxes = [], head = 0, more }: KeyLog): boolean {
    const was = this.last;
    for (const entry of entries) if (entry.seq > this.last && isLogged(entry)) this.entries.push(entry);
    for (const box of boxes) if (box.seq! > was) this.boxes.set(box.seq!, [...(this.boxes.get(box.seq!) ?? []), box]);
    this.head = Math.max(this.head, this.last, more ? 0 : head);
    if (!more) this.readAt = performance.now();
    return this.last > was;
  }
}

export interface DirectoryEvents {
  /** Called before and after statements are added to a user's key log. */
  growing?(log: UserLog): Promise<void>;
  grown?(log: UserLog): Promise<void>;
}

export class Directory {
  private readonly users = new Map<string, [UserLog, Source]>();

  constructor(
    private readonly read: ReadKeys,
    private readonly events: DirectoryEvents = {},
  ) {}

  /** Returns a user's key log as far as it has been read. */
  readonly log = (user: string): UserLog => this.of(user)[0];

  source(user: string): Source {
    return this.of(user)[1];
  }

  /**
   * Updates the users' key logs, except those read in the last `within` ms. The logs in `along` are fetched in the same
   * request.
   */
  async readUsers(users: string[], within = 0, along: Source[] = []): Promise<void> {
    const all = [...new Set(users)];
    const old = all.map((user) => this.source(user)).filter(({ readAt }) => readAt < 0 || performance.now() - readAt >= within);
    await this.fetch([...along, ...old]);
    await Promise.all(all.map((user) => this.advance(...this.of(user))));
  }

  async fetch(sources: Source[]): Promise<void> {
    const batches = Array.from({ length: Math.ceil(sources.length / logsMax) }, (_, i) => sources.slice(i * logsMax, (i + 1) * logsMax));
    await Promise.all(batches.map((batch) => this.fetchBatch(batch)));
  }

  private async fetchBatch(sources: Source[]): Promise<void> {
    const pause = patiently("the conversation's keys");
    while (sources.length) {
      const { logs } = await this.read(sources.map(({ conv, last }) => ({ conv, after: last })));
      let progress = false;
      sources = sources.filter((source, i) => {
        const log = logs[i];
        if (log?.conv !== source.conv || (log.code && log.code !== "not_found")) return true;
        progress = source.add(log) || progress;
        return log.more;
      });
      if (sources.length && !progress) await pause();
    }
  }

  private advance(log: UserLog, source: Source): Promise<void> {
    return source.inTurn(async () => {
      const fresh = source.entries.slice(source.taken);
      if (!fresh.length) return;
      await this.events.growing?.(log);
      for (const entry of fresh) {
        if (entry.type === "key") await log.add(entry, source.boxes.get(entry.seq));
        source.taken++;
      }
      await this.events.grown?.(log);
    });
  }

  private of(user: string): [UserLog, Source] {
    if (!this.users.has(user)) this.users.set(user, [new UserLog(user), new Source(`d~${user}`)]);
    return this.users.get(user)!;
  }
}
