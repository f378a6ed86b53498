import { Observable } from "./observable.js";
const prefix = "person/";
const requestsMax = 4; // concurrent
const usersPerRequest = 50; // the longest IDs then still fit into a URL that proxies accept
// The server does not announce changes to profiles. They are therefore read again: rarely for all that are shown, and soon for active users.
const trustFor = 300_000; // ms
const doubtAfter = 5000; // ms
const profilesMax = 2000; // beyond this, those that are not shown are dropped
/** Returns the profiles of up to 100 users in one request. */
export async function profiles(caller, users) {
    return (await caller.http("GET", `/v1/users?ids=${users.map(encodeURIComponent).join()}`)).users;
}
/** Fetches profiles in batches as they are needed, and keeps them up to date. */
export class Profiles extends Observable {
    /** Grows with every change. */
    version = 0;
    #source;
    #profiles = new Map();
    #asked = new Map(); // when each user may be requested again
    #doubted = new Set();
    #wanted = new Set();
    #unstored = new Set();
    #unknown = new Map(); // how often the server has reported that no one has signed in with an ID
    #trustedSince = Date.now();
    #requests = 0;
    #storing = false;
    constructor(source) {
        super();
        this.#source = source;
    }
    /** Adds the stored profiles. */
    async load() {
        for (const [key, profile] of (await this.#source.storage?.list(prefix)) ?? []) {
            const user = key.slice(prefix.length);
            if (!this.#profiles.has(user))
                this.#take(user, profile);
        }
        this.redraw();
    }
    /** Returns a profile as far as it is known, and requests it if that is due. */
    need(user) {
        if (!this.#asked.has(user))
            this.#want(user);
        return this.profile(user);
    }
    /** Returns a profile as far as it is known, and requests nothing. */
    profile(user) {
        return this.#profiles.get(user);
    }
    /** Returns whether no one has signed in with this ID yet. */
    unknown(user) {
        this.need(user);
        return this.reportedUnknown(user);
    }
    /** Like `unknown`, but requests nothing. */
    reportedUnknown(user) {
        return this.#unknown.has(user);
    }
    /** Returns all users whose profile is known. */
    known() {
        return [...this.#profiles.keys()];
    }
    /** Requests a profile again soon. */
    doubt(user) {
        if (this.#asked.has(user))
            this.#doubted.add(user);
    }
    /** Requests the profiles that are due. profile-refresh.ts decides when. */
    refresh() {
        const now = Date.now();
        if (now - this.#trustedSince > trustFor) {
            this.#trustedSince = now;
            this.#dropUnused();
            for (const [user, due] of this.#asked)
                if (due <= now)
                    this.#asked.delete(user);
            this.redraw(); // the listeners then ask for those that they still show
        }
        for (const user of this.#doubted)
            if (!(this.#asked.get(user) > now))
                this.#want(user);
    }
    /** Replaces a profile, for example after the user has changed their own. */
    set(user, profile) {
        if (JSON.stringify(fieldsOf(this.profile(user))) === JSON.stringify(fieldsOf(profile)))
            return;
        this.#take(user, profile);
        void this.#store(user);
        this.redraw();
    }
    /** Notifies the listeners. */
    redraw() {
        this.version++;
        this.changed();
    }
    #dropUnused() {
        for (const user of this.#profiles.keys()) {
            if (this.#profiles.size <= profilesMax)
                return;
            if (this.#asked.has(user))
                continue;
            this.#take(user, undefined);
            void this.#store(user);
        }
    }
    #take(user, profile) {
        if (profile)
            this.#profiles.set(user, profile);
        else
            this.#profiles.delete(user);
        this.#source.taken?.(user, profile);
    }
    /** Writes one profile at a time. A message is stored before it is sent, and must not wait behind the profiles of an audience. */
    async #store(changed) {
        const { storage } = this.#source;
        if (!storage)
            return;
        this.#unstored.add(changed);
        if (this.#storing)
            return;
        this.#storing = true;
        for (const user of this.#unstored) {
            this.#unstored.delete(user);
            const profile = this.profile(user);
            await (profile ? storage.set(prefix + user, profile) : storage.delete(prefix + user)).catch(() => { });
        }
        this.#storing = false;
    }
    #want(user) {
        // The server reveals an unknown ID only a few times, and those are needed for mistyped names.
        this.#asked.set(user, Date.now() + doubtAfter * 4 ** (this.#unknown.get(user) ?? 0));
        this.#doubted.delete(user);
        this.#wanted.add(user);
        void this.#next();
    }
    async #next() {
        if (this.#requests >= requestsMax || !this.#wanted.size)
            return;
        this.#requests++;
        await Promise.resolve(); // the rest of the page is rendered first, and adds the users that it needs
        const users = [...this.#wanted].slice(0, usersPerRequest);
        for (const user of users)
            this.#wanted.delete(user);
        await this.#ask(users);
        this.#requests--;
        void this.#next();
    }
    async #ask(users) {
        const { caller } = this.#source;
        const alone = (user) => caller.http("GET", `/v1/users/${encodeURIComponent(user)}`);
        const before = new Map(users.map((user) => [user, this.profile(user)]));
        try {
            for (const { user, unknown, ...profile } of await (users[1] ? profiles(caller, users) : Promise.all(users.map(alone)))) {
                if (unknown)
                    this.#unknown.set(user, (this.#unknown.get(user) ?? 0) + 1);
                if (unknown || this.#unknown.delete(user))
                    this.redraw();
                if (before.get(user) === this.profile(user))
                    this.set(user, fieldsOf({ name: "", about: "", ...profile }));
                else
                    this.doubt(user); // what was saved in the meantime may be newer
            }
        }
        catch (error) {
            for (const user of users) {
                if (error.retry)
                    this.doubt(user);
                else if (users[1])
                    await this.#ask([user]); // one malformed ID must not hide the other profiles
            }
        }
    }
}
function fieldsOf({ name, about, avatar, address, disabled, guest, bot, commands, status, data } = {}) {
    return { name, about, avatar, address, disabled, guest, bot, commands, status, data };
}
