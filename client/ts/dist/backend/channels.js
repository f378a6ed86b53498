/** Manages the channel directory. Use it as `backend.channels`. */
export class Channels {
    api;
    constructor(api) {
        this.api = api;
    }
    /** Decides whether new accounts are added to a channel of the channel directory. */
    async setDefault(conv, isDefault) {
        await this.api.request("POST", "/v1/admin/channels/default", { body: { conv, default: isDefault }, idempotent: true });
    }
    /** Makes a channel public and lists it in the channel directory, or makes it private. Every user can read the whole history of a public channel. */
    async setListed(conv, listed) {
        await this.api.request("POST", "/v1/admin/channels/listed", { body: { conv, listed }, idempotent: true });
    }
}
