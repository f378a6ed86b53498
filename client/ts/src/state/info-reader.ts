import type { ChatError } from "../errors.js";
import { fromReplica } from "../leader-read.js";
import type { Entry, Info, Level } from "../protocol.js";
import type { Timer } from "../retry.js";
import type { LiveTimeline } from "./live-timeline.js";
import { changesOf, outdatesInfo } from "./membership.js";
import { newestOf } from "./paced.js";

const pause = 300; // ms; many joins then cause one request
const crowdPause = 3000; // ms at most; thousands of clients react to each entry of a crowded conversation

/** Reads the settings and members of a timeline's conversation, and reads them again when its entries have changed them. */
export class InfoReader {
  #due = 0; // the sequence number that the result must reflect
  #timer: Timer;
  #changes = -1; // `changesOf` the latest result

  readonly #read = newestOf((opening: boolean) => {
    const { client, id, log: { high } } = this.timeline;
    const read = (level?: Level) => client.info(id, { level });
    return opening ? fromReplica(read, ({ head }) => head >= high) : read();
  }, (info) => {
    this.#changes = changesOf(info);
    this.take(info);
  });

  constructor(
    private readonly timeline: LiveTimeline,
    private readonly take: (info: Info) => void,
  ) {}

  /** It never rejects. `opening` says that a new subscription delivers later changes. */
  async load(opening = false): Promise<void> {
    const { timeline } = this;
    const { info, row, log } = timeline;
    const unchanged = row.head >= log.high && changesOf(row) === this.#changes;
    const isCurrent = info && unchanged && !info.restricted_until; // a restriction ends without an entry
    if (opening && isCurrent) return this.take(info);
    if (opening) this.#due = timeline.log.high;
    const again = ({ code }: ChatError) => code === "timeout" && timeline.opened && timeline.client.state.phase === "online" && void this.load();
    await this.#read(opening).catch(again);
  }

  /** Called with the new entries, once the log has them. */
  notice(entries: Entry[]): void {
    const { timeline } = this;
    if (!timeline.opened || !entries.some((entry) => outdatesInfo(entry, timeline))) return;
    this.#due = timeline.log.high;
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      void this.load();
    }, timeline.crowded ? Math.random() * crowdPause : pause);
  }

  /** Repeats a read that a lost connection has prevented. */
  catchUp(): void {
    if ((this.timeline.info?.head ?? -1) < this.#due) void this.load();
  }

  /** Makes the next opening read again, because the history may have been replaced. */
  forget(): void {
    this.#changes = -1;
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }
}
