import { markThread } from "../threads.js";
import { isLiving } from "./entries.js";
import type { LiveThread } from "./live-thread.js";
import { ReadState } from "./read-state.js";

/** The user's position in a thread. The server reports only the first unread reply, and only if the user follows the thread. */
export class ThreadReadState extends ReadState {
  declare protected readonly timeline: LiveThread;
  #stored: number | undefined;
  #seen = 0;
  #reported = 0;

  override get position(): number | undefined {
    return this.#stored && Math.max(this.#stored, this.#seen);
  }

  override get count(): number {
    const { log, me } = this.timeline;
    const read = this.position ?? Infinity;
    return log.newest?.entries.filter((entry) => entry.seq > read && isLiving(entry) && entry.sender !== me).length ?? 0;
  }

  override get more(): boolean {
    const { newest } = this.timeline.log;
    return !!newest && !newest.first && newest.low > this.position! + 1;
  }

  override get mayBePersonal(): boolean {
    return true;
  }

  override get owesReceipt(): boolean {
    return false;
  }

  /** Takes the server's position. */
  take(position: number): void {
    this.#stored = position;
  }

  override locate(): void {
    if (this.count) this.from ??= this.unread;
  }

  /** The position is sent once the inbox shows unread replies. */
  override mark(seq: number): void {
    const { client, id, of, log, row } = this.timeline;
    const lastReply = seq > 0 && seq === log.high ? log.newest?.entries.at(-1)?.seq : undefined; // other entries must not cause requests
    this.#seen = Math.max(this.#seen, lastReply ?? seq);
    if (this.#seen <= this.#reported || !row.answer) return;
    this.#reported = this.#seen;
    markThread(client, id, this.#seen, of).catch(() => (this.#reported = 0));
  }

  /** A thread counts once, however many of its replies are unread. */
  override markSeen(): void {}

  /** The flag belongs to the conversation. */
  override clearFlag(): void {}

  override reset(): void {
    super.reset();
    this.#stored = undefined;
    this.#seen = this.#reported = 0;
  }
}
