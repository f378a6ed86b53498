import type { Client } from "../client.js";
import type { PresenceState } from "../presence.js";
import { caches } from "./cache.js";
import { keepProfiles } from "./profile-refresh.js";
import { Profiles, type KnownProfile } from "./profiles.js";
import { onConnected, perClient, Store } from "./store.js";

const watchedMax = 100; // users per conversation; the server's limit

/** A user's profile and presence. The object is replaced whenever either changes. */
export interface PersonState extends KnownProfile {
  /** The user's ID. */
  user: string;
  /** The display name, or the user's ID if there is none or it is not known yet. */
  name: string;
  /** The presence. It is `unknown` unless the user is tracked with `presence`. */
  presence: PresenceState;
  /** @internal No one has signed in with this ID. It may be the handle of a deleted user group. */
  unknown?: boolean;
}

interface Tracked {
  user: string;
  watchIn?: string; // the conversation in which the presence is watched; "" for direct conversations and contacts
}

/** Returns the people store of a client. Every call returns the same object. */
export const peopleOf: (client: Client) => People = /* @__PURE__ */ perClient((client) => new People(client));

/** The profiles and presence of the users that an application displays. It fetches profiles in batches. Get it from {@link peopleOf}. */
export class People {
  /** @internal */
  readonly profiles: Profiles;

  readonly #store = new Store<ReadonlyMap<string, PersonState>>(new Map(), () => this.#run());
  readonly #tracked = new Set<Tracked>();
  #watched = new Map<string, string[]>();
  #scheduled = false;

  constructor(private readonly client: Client) {
    this.profiles = new Profiles({ caller: client, storage: caches.get(client) });
  }

  /** Returns the tracked users by ID. The result is the same object until one of them changes. */
  readonly getSnapshot = (): ReadonlyMap<string, PersonState> => this.#store.snapshot;

  /** Calls `listener` after every change, and returns a function that removes it. The store sends requests only while it has listeners. */
  readonly subscribe = (listener: () => void): (() => void) => this.#store.subscribe(listener);

  /**
   * Includes a user in the snapshots until the returned function is called. With `presence`, the store also watches the user's presence: as
   * a member of `conv`, or otherwise as a partner in a direct conversation. That replaces the list of `Client.watch` for the same `conv`.
   */
  track(user: string, { presence = false, conv = "" } = {}): () => void {
    const tracked = { user, watchIn: presence ? conv : undefined };
    this.#tracked.add(tracked);
    this.#updateSoon();
    return () => {
      this.#tracked.delete(tracked);
      this.#updateSoon();
    };
  }

  #run(): (() => void)[] {
    const { client, profiles } = this;
    const update = () => this.#updateSoon();
    void profiles.load();
    return [profiles.listen(update), client.on("presence", update), onConnected(client, update), keepProfiles(profiles, client), update];
  }

  /** Handles all changes of one render together. */
  #updateSoon(): void {
    if (this.#scheduled) return;
    this.#scheduled = true;
    queueMicrotask(() => {
      this.#scheduled = false;
      const tracked = this.#store.running ? [...this.#tracked] : [];
      this.#watch(tracked);
      const old = this.getSnapshot();
      const next = new Map(tracked.map(({ user }) => [user, this.#personOf(user, old.get(user))]));
      if (next.size !== old.size || [...next].some(([user, person]) => person !== old.get(user))) this.#store.publish(next);
    });
  }

  #personOf(user: string, old: PersonState | undefined): PersonState {
    const profile = this.client.state.phase === "online" ? this.profiles.need(user) : this.profiles.profile(user);
    const unknown = this.profiles.reportedUnknown(user) && { unknown: true };
    const person = { ...profile, ...unknown, user, name: profile?.name || user, presence: this.client.presenceOf(user) };
    return old && JSON.stringify(old) === JSON.stringify(person) ? old : person;
  }

  #watch(tracked: Tracked[]): void {
    const wanted = new Map<string, string[]>();
    for (const { user, watchIn } of tracked) {
      if (watchIn === undefined) continue;
      const users = wanted.get(watchIn) ?? [];
      if (users.length < watchedMax && !users.includes(user)) wanted.set(watchIn, [...users, user].sort());
    }
    for (const conv of new Set([...wanted.keys(), ...this.#watched.keys()])) {
      if (wanted.get(conv)?.join() !== this.#watched.get(conv)?.join()) this.client.watch(wanted.get(conv) ?? [], conv);
    }
    this.#watched = wanted;
  }
}
