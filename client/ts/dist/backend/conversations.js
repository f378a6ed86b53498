import { newID, randomHex } from "../ids.js";
import { path } from "./request.js";
/** Manages conversations and their members, without being a member. Use it as `backend.conversations`. */
export class Conversations {
    api;
    constructor(api) {
        this.api = api;
    }
    /**
     * Creates a group conversation or channel that has exactly the listed members. It generates an ID unless `conv` is set. Repeating the call succeeds and
     * sets `dup`. It rejects with the code `exists` if the conversation was created with other settings or members.
     */
    async create({ conv = `g-${randomHex(10)}`, id = newID(), ...options }) {
        return { ...(await this.api.request("POST", "/v1/conversations", { body: { conv, ...options }, key: id })), conv };
    }
    /** Returns a conversation's settings, custom data, latest sequence number and first 500 members. */
    async get(conv) {
        return this.api.request("GET", path `/v1/conversations/${conv}`);
    }
    /** Changes the given settings. */
    async update(conv, settings) {
        return this.api.request("PATCH", path `/v1/conversations/${conv}`, { body: settings, key: newID() });
    }
    /** Permanently deletes a group conversation or channel for all members. */
    async delete(conv) {
        return this.api.request("DELETE", path `/v1/conversations/${conv}`, { key: newID() });
    }
    /** Yields every conversation of the cluster, in no particular order. `data` selects them as in an inbox filter. */
    async *list(filter) {
        const data = filter?.data && JSON.stringify(filter.data);
        let page;
        do {
            const found = await this.api.request("GET", "/v1/admin/conversations", { query: { limit: 200, page, data }, asApp: true });
            yield* found.conversations;
            page = found.page;
        } while (page);
    }
    /** Returns a page of the members whose name or ID contains `text`. `limit` is 60 by default, and at most 10,000. `page` is the previous page's `next`. */
    async members(conv, { text, offset, limit, page } = {}) {
        return this.api.request("GET", path `/v1/conversations/${conv}/members`, { query: { q: text, offset, limit, page } });
    }
    /**
     * Adds up to 100 members, changes their roles, or removes them with the role `none`. All changes must be of the same kind.
     * With `unread`, added members start with the history unread, and are notified of it.
     */
    async changeMembers(conv, changes, options = {}) {
        return this.api.request("POST", path `/v1/conversations/${conv}/members`, { body: { changes, unread: options.unread }, key: newID() });
    }
}
