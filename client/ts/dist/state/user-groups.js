import { listUserGroups } from "../user-groups.js";
import { caches } from "./cache.js";
import { Observable } from "./observable.js";
import { onConnected, perClient } from "./store.js";
const key = "user-groups";
const trustFor = 60_000; // ms
/** Returns the user groups that a client knows. */
export const userGroupsOf = /* @__PURE__ */ perClient((client) => new UserGroups(client));
/** The workspace's user groups. The server announces no changes, so the code that uses them calls `refresh`. They are cached for offline use. */
export class UserGroups extends Observable {
    client;
    /** The user groups by handle. It is the same object until one of them changes. */
    all = new Map();
    #askedAt = 0;
    #loading;
    constructor(client) {
        super();
        this.client = client;
    }
    /** Reads the list again if it is older than `maxAge` milliseconds. It never rejects: after a failure, the old list stays. */
    refresh(maxAge = trustFor) {
        const { client } = this;
        const cache = caches.get(client);
        if (!this.#loading)
            onConnected(client, () => void this.refresh(0));
        this.#loading ??= Promise.resolve(cache?.get(key)).then((stored) => this.#take(stored));
        if (client.state.phase !== "online" || Date.now() - this.#askedAt < maxAge)
            return this.#loading;
        this.#askedAt = Date.now();
        const load = async () => this.#take(await listUserGroups(client)) && cache?.set(key, [...this.all.values()]);
        return (this.#loading = this.#loading.then(load).catch(() => { }));
    }
    /** Returns whether a value of `Message.mentions` includes the user, directly or through a user group. */
    includeMe(mentions = []) {
        return mentions.some((name) => name === this.client.user || this.all.get(name.toLowerCase())?.member);
    }
    /**
     * Returns whether an ID is the handle of a user group. A mention does not tell, so profiles also get requested for handles. A user with
     * the same ID is recognized by their name.
     */
    isHandle(id, name) {
        return this.all.has(id.toLowerCase()) && (!name || name === id);
    }
    #take(list = []) {
        if (JSON.stringify(list) === JSON.stringify([...this.all.values()]))
            return false;
        this.all = new Map(list.map((group) => [group.handle, group]));
        this.changed();
        return true;
    }
}
