import type { Frame } from "./protocol.js";
import type { Timer } from "./retry.js";
import type { Write } from "./socket.js";

/** A user's presence, as returned by `Client.presenceOf`. */
export interface PresenceState {
  /** The user's state, or `unknown` if the client has no information. */
  state: "online" | "idle" | "offline" | "unknown";
  /** When the user was last online, with a precision of one minute. */
  seen?: number;
  /** The state may be out of date, because the user's node has not reported for a while. */
  stale?: boolean;
  /** The user has do not disturb on. */
  do_not_disturb?: boolean;
}

/** The typing indicators of one conversation. */
export interface Typing {
  /** The conversation's ID. */
  conv: string;
  /** The users who are currently typing. */
  users: string[];
}

const typingEvery = 3000;
const typingHolds = 6000;

/** Tracks presence and typing indicators. The state is discarded when the connection is lost. */
export class Presence {
  private readonly states = new Map<string, PresenceState>();
  private readonly watched = new Map<string, string[]>(); // watched users by conversation; "" for direct conversations
  private readonly writers = new Map<string, Map<string, Timer>>();
  private readonly pauses = new Map<string, Timer>();
  private readonly said = new Map<string, number>();
  private own = "online";
  private away = false;
  private online = false;
  private hears = false; // the application listens for typing indicators

  constructor(
    private readonly write: Write,
    private readonly events: { presence(users: string[]): void; typing(typing: Typing): void },
  ) {}

  of(user: string): PresenceState {
    return this.states.get(user) ?? { state: "unknown" };
  }

  watch(users: string[], conv = ""): void {
    if (users.length) this.watched.set(conv, users);
    else this.watched.delete(conv);
    // Forget users who are no longer watched. They get no more updates, so they would appear online
    // indefinitely.
    const still = new Set([...this.watched.values()].flat());
    this.forget([...this.states.keys()].filter((user) => !still.has(user)));
    this.ask(conv, users);
  }

  /** Asks for typing indicators, which the server sends only to a connection that has made a request about presence. */
  hearTyping(): void {
    if (!this.hears && !this.watched.size) this.ask("", []);
    this.hears = true;
  }

  typing(conv: string): void {
    const now = performance.now();
    if (!this.online || now - (this.said.get(conv) ?? -typingEvery) < typingEvery) return;
    this.said.set(conv, now);
    this.write({ type: "typing", conv }, () => {});
  }

  /** Resets the throttle after the user sent a message, so that the next keystroke sends a typing indicator. */
  sent(conv: string): void {
    this.said.delete(conv);
  }

  set(state: "online" | "idle" | "offline" | "invisible"): void {
    this.own = state;
    this.report();
  }

  /** While the user is away, the state `online` is reported as `idle`. */
  setAway(away: boolean): void {
    if (away === this.away) return;
    this.away = away;
    if (this.own === "online") this.report();
  }

  /** Clears a user's typing indicator when their message arrives. */
  wrote(conv: string, user: string): void {
    if (this.writers.get(conv)?.has(user)) this.stopped(conv, user);
  }

  connected(): void {
    this.online = true;
    if (this.own !== "online" || this.away) this.report();
    for (const [conv, users] of this.watched) this.ask(conv, users);
    if (this.hears && !this.watched.size) this.ask("", []);
  }

  disconnected(): void {
    this.online = false;
    this.said.clear();
    for (const pause of this.pauses.values()) clearTimeout(pause);
    this.forget([...this.states.keys()]);
    for (const [conv, users] of this.writers) for (const user of [...users.keys()]) this.stopped(conv, user);
  }

  take(frame: Frame): void {
    if (frame.type === "typing") {
      const { conv, user } = frame as unknown as { conv: string; user: string };
      const users = this.writers.get(conv) ?? new Map();
      const known = users.has(user);
      clearTimeout(users.get(user));
      users.set(user, setTimeout(() => this.stopped(conv, user), typingHolds));
      this.writers.set(conv, users);
      if (!known) this.events.typing({ conv, users: [...users.keys()] });
      return;
    }
    const users = (frame["users"] ?? []) as (PresenceState & { user: string })[];
    for (const { user, ...state } of users) this.states.set(user, state);
    if (users.length) this.events.presence(users.map((u) => u.user));
  }

  private report(): void {
    if (this.online) this.write({ type: "presence", state: this.away && this.own === "online" ? "idle" : this.own }, () => {});
  }

  private forget(users: string[]): void {
    const known = users.filter((user) => this.states.delete(user));
    if (known.length) this.events.presence(known);
  }

  private ask(conv: string, users: string[]): void {
    clearTimeout(this.pauses.get(conv));
    if (!this.online) return;
    this.write({ type: "watch", conv: conv || undefined, users, do_not_disturb: true }, (frame) => {
      if (frame.type !== "presence") return;
      this.take(frame);
      // The server does not push changes for large conversations, so poll.
      const again = Number(frame["ttl_ms"]);
      if (again > 0) this.pauses.set(conv, setTimeout(() => this.ask(conv, this.watched.get(conv) ?? []), again));
    });
  }

  private stopped(conv: string, user: string): void {
    const users = this.writers.get(conv);
    clearTimeout(users?.get(user));
    users?.delete(user);
    if (users?.size === 0) this.writers.delete(conv);
    this.events.typing({ conv, users: [...(users?.keys() ?? [])] });
  }
}
