import { path } from "./request.js";
/** Imports history from another chat system. Use it as `backend.imports`. A node without the import API rejects with `not_found`. */
export class Imports {
    api;
    constructor(api) {
        this.api = api;
    }
    /** Creates up to 100 placeholder accounts, or updates those with the same origin. With `dryRun`, it only reports what would happen. */
    async accounts(users, { dryRun = false } = {}) {
        const body = { users, dry_run: dryRun };
        return (await this.api.request("POST", "/v1/admin/users/import", { body, idempotent: true })).users;
    }
    /** Lists the accounts that imports have created or used. */
    async *listAccounts() {
        let after;
        do {
            const page = await this.api.request("GET", "/v1/admin/users/import", { query: { after } });
            yield* page.users;
            after = page.next;
        } while (after);
    }
    /** Replaces the password links of an unclaimed account, and emails one on request. It requires an admin token. */
    renewPasswordLink(user, options = {}) {
        return this.api.request("POST", "/v1/admin/users/link", { body: { user, ...options }, timeout: 180_000 });
    }
    /** Appends a batch of history. If the returned source is the batch's, continue after the returned head. */
    append(conv, batch) {
        return this.api.request("POST", path `/v1/admin/import/${conv}`, { body: batch, idempotent: true });
    }
    /** Appends a batch at the end of a conversation, even if its import is complete. */
    extend(conv, batch) {
        return this.api.request("POST", path `/v1/admin/import/${conv}`, { body: { ...batch, extend: true }, idempotent: true });
    }
    /** Yields the conversations that imports have created, including deleted ones. */
    async *list() {
        let after;
        do {
            const page = await this.api.request("GET", "/v1/admin/import", { query: { after } });
            yield* page.conversations;
            after = page.next;
        } while (after);
    }
    /** Returns a page of a conversation's entries. Pass its `next` as `after` to continue. */
    log(conv, after = 0) {
        return this.api.request("GET", path `/v1/admin/import/${conv}`, { query: { after } });
    }
}
