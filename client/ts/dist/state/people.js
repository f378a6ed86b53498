import { caches } from "./cache.js";
import { keepProfiles } from "./profile-refresh.js";
import { Profiles } from "./profiles.js";
import { onConnected, perClient, Store } from "./store.js";
const watchedMax = 100; // users per conversation; the server's limit
/** Returns the people store of a client. Every call returns the same object. */
export const peopleOf = /* @__PURE__ */ perClient((client) => new People(client));
/** The profiles and presence of the users that an application displays. It fetches profiles in batches. Get it from {@link peopleOf}. */
export class People {
    client;
    /** @internal */
    profiles;
    #store = new Store(new Map(), () => this.#run());
    #tracked = new Set();
    #watched = new Map();
    #scheduled = false;
    constructor(client) {
        this.client = client;
        this.profiles = new Profiles({ caller: client, storage: caches.get(client) });
    }
    /** Returns the tracked users by ID. The result is the same object until one of them changes. */
    getSnapshot = () => this.#store.snapshot;
    /** Calls `listener` after every change, and returns a function that removes it. The store sends requests only while it has listeners. */
    subscribe = (listener) => this.#store.subscribe(listener);
    /**
     * Includes a user in the snapshots until the returned function is called. With `presence`, the store also watches the user's presence: as
     * a member of `conv`, or otherwise as a partner in a direct conversation. That replaces the list of `Client.watch` for the same `conv`.
     */
    track(user, { presence = false, conv = "" } = {}) {
        const tracked = { user, watchIn: presence ? conv : undefined };
        this.#tracked.add(tracked);
        this.#updateSoon();
        return () => {
            this.#tracked.delete(tracked);
            this.#updateSoon();
        };
    }
    #run() {
        const { client, profiles } = this;
        const update = () => this.#updateSoon();
        void profiles.load();
        return [profiles.listen(update), client.on("presence", update), onConnected(client, update), keepProfiles(profiles, client), update];
    }
    /** Handles all changes of one render together. */
    #updateSoon() {
        if (this.#scheduled)
            return;
        this.#scheduled = true;
        queueMicrotask(() => {
            this.#scheduled = false;
            const tracked = this.#store.running ? [...this.#tracked] : [];
            this.#watch(tracked);
            const old = this.getSnapshot();
            const next = new Map(tracked.map(({ user }) => [user, this.#personOf(user, old.get(user))]));
            if (next.size !== old.size || [...next].some(([user, person]) => person !== old.get(user)))
                this.#store.publish(next);
        });
    }
    #personOf(user, old) {
        const profile = this.client.state.phase === "online" ? this.profiles.need(user) : this.profiles.profile(user);
        const unknown = this.profiles.reportedUnknown(user) && { unknown: true };
        const person = { ...profile, ...unknown, user, name: profile?.name || user, presence: this.client.presenceOf(user) };
        return old && JSON.stringify(old) === JSON.stringify(person) ? old : person;
    }
    #watch(tracked) {
        const wanted = new Map();
        for (const { user, watchIn } of tracked) {
            if (watchIn === undefined)
                continue;
            const users = wanted.get(watchIn) ?? [];
            if (users.length < watchedMax && !users.includes(user))
                wanted.set(watchIn, [...users, user].sort());
        }
        for (const conv of new Set([...wanted.keys(), ...this.#watched.keys()])) {
            if (wanted.get(conv)?.join() !== this.#watched.get(conv)?.join())
                this.client.watch(wanted.get(conv) ?? [], conv);
        }
        this.#watched = wanted;
    }
}
