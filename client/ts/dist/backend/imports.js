import { path } from "./request.js";
/** Imports history from another chat system. Use it as `backend.imports`. A node without the import API rejects with `not_found`. */
export class Imports {
    api;
    constructor(api) {
        this.api = api;
    }
    /** Creates up to 100 placeholder accounts, or with `dryRun` only checks their names. It never changes an existing account. */
    async accounts(users, { dryRun = false } = {}) {
        const body = { users, dry_run: dryRun };
        return (await this.api.request("POST", "/v1/admin/users/import", { body, idempotent: true })).users;
    }
    /** Appends a batch of history. If the returned source is the batch's, continue after the returned head. */
    append(conv, batch) {
        return this.api.request("POST", path `/v1/admin/import/${conv}`, { body: batch, idempotent: true });
    }
}
