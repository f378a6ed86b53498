import { path } from "./request.js";
const users = "/v1/admin/users";
/** Manages accounts, profiles and sessions. Use it as `backend.users`. */
export class Users {
    api;
    constructor(api) {
        this.api = api;
    }
    /** Returns one user, or undefined if the user has never connected and has no account. */
    async get(user) {
        const { users: found } = await this.api.request("GET", users, { query: { user } });
        return found.find((one) => one.user === user);
    }
    /** Yields the matching users in the order of their IDs, after the user whose ID equals the text. */
    async *list({ text, filter } = {}) {
        let page;
        do {
            const query = { q: text, filter, limit: 200, page };
            const found = await this.api.request("GET", users, { query });
            yield* found.users;
            page = found.next;
        } while (page);
    }
    /** Makes a user a full administrator. */
    async makeAdmin(user) {
        await this.api.request("POST", `${users}/admin`, { body: { user, admin: true }, idempotent: true });
    }
    /** Replaces a user's administrative rights with operator roles. An empty list revokes all of them. A user who loses a right is signed out. */
    async setRoles(user, roles) {
        await this.api.request("POST", `${users}/admin`, { body: { user, roles }, idempotent: true });
    }
    /** Creates an account with a password. It is never an administrator. Users who get their tokens from the application need no account. */
    create(user, password) {
        return this.api.request("POST", users, { body: { user, password, admin: false } });
    }
    /**
     * Sends a single-use invitation to register, which is valid for `ttl` seconds: three days by default, and at most 30.
     * `locale` is the language of the email. It requires email settings.
     */
    async inviteByEmail(to, { locale, ttl = 3 * 86400 } = {}) {
        await this.api.request("POST", "/v1/admin/invitations/email", { body: { to, locale, ttl_seconds: ttl } });
    }
    /** Creates a bot, or another API key for an existing bot, and returns the key. `scopes` may list `read`, `send` and `manage`; the default is all. */
    createBot(user, scopes) {
        return this.createAPIKey(user, "", scopes);
    }
    /** Like {@link createBot}, but gives the key a name. {@link sessions} lists a bot's keys, and {@link revokeSession} revokes one. */
    async createAPIKey(bot, name, scopes) {
        return (await this.api.request("POST", users, { body: { user: bot, bot: true, key_name: name, scopes } })).key;
    }
    /** Sets a new password and signs the user out everywhere. The user must verify their email addresses again. */
    async resetPassword(user, password) {
        await this.api.request("POST", `${users}/reset`, { body: { user, password }, idempotent: true });
    }
    /** Removes a user's second factors and recovery codes, and signs the user out everywhere. */
    async resetTwoFactor(user) {
        await this.api.request("POST", `${users}/two-factor/reset`, { body: { user }, idempotent: true });
    }
    /** Suspends a user who is not an administrator: the user's connections close and their tokens stop working. */
    async disable(user) {
        await this.api.request("POST", `${users}/disable`, { body: { user, disabled: true }, idempotent: true, asApp: true });
    }
    /** Reverses {@link disable}. */
    async enable(user) {
        await this.api.request("POST", `${users}/disable`, { body: { user, disabled: false }, idempotent: true, asApp: true });
    }
    /** Converts a user, who need not have connected yet, to a guest or back to a member. */
    async setGuest(user, guest) {
        await this.api.request("POST", `${users}/guest`, { body: { user, guest }, idempotent: true, asApp: true });
    }
    /** Permanently deletes a user who is not an administrator. With `erase`, the user's messages and reactions are deleted too, in the background. */
    async delete(user, { erase = false } = {}) {
        await this.api.request("POST", `${users}/delete`, { body: { user, erase }, idempotent: true, asApp: true });
    }
    /** Lists a user's sessions, or the API keys of a bot. */
    async sessions(user) {
        return (await this.api.request("GET", `${users}/sessions`, { query: { user } })).sessions;
    }
    /** Revokes one session or API key. */
    async revokeSession(user, device) {
        await this.api.request("POST", `${users}/sessions/end`, { body: { user, device }, idempotent: true });
    }
    /**
     * Returns a page of a user's conversation list, with the unread counts, most recently active first. For the next page, pass `before` from the result.
     * Requires the `secret` option. `filter` can leave a page empty although more follow.
     */
    conversations(user, { before, limit, filter } = {}) {
        const query = { before, limit, ...filter, data: JSON.stringify(filter?.data), convs: filter?.convs?.join() };
        return this.api.request("GET", "/v1/feed", { query, user });
    }
    /** Returns a user's public profile. */
    async profile(user) {
        return this.api.request("GET", path `/v1/users/${user}`);
    }
    /** Changes the given fields of a user's profile, and keeps the others. An empty string clears a field. Requires the `secret` option. */
    async setProfile(user, profile) {
        const { name, about, avatar, data } = profile;
        await this.api.request("PUT", "/v1/profile", { body: { name, about, avatar, data }, user, idempotent: true });
    }
    /** Replaces only the custom data of a user's profile. An empty object removes it. Requires the `secret` option. */
    async setProfileData(user, data) {
        await this.api.request("PUT", "/v1/profile/data", { body: { data }, user, idempotent: true });
    }
}
