import { path } from "./request.js";
/** Cluster webhooks, which post the change stream to an endpoint. They require an administrator. See docs/guides/change-stream.md. */
export class Webhooks {
    api;
    constructor(api) {
        this.api = api;
    }
    /**
     * Creates a webhook that receives the entries committed from now on, and returns its signing secret. If the webhook exists, it changes
     * only the given settings, and returns undefined. If the response with the secret was lost, call {@link rotateSecret}.
     */
    async put(name, settings) {
        return (await this.api.request("PUT", path `/v1/admin/webhooks/${name}`, { body: settings })).secret;
    }
    /** Returns all webhooks, sorted by name. */
    async list() {
        return (await this.api.request("GET", "/v1/admin/webhooks")).webhooks;
    }
    /** Deletes a webhook. It succeeds if there is none. */
    async delete(name) {
        await this.api.request("DELETE", path `/v1/admin/webhooks/${name}`, { idempotent: true });
    }
    /** Returns a new secret for a webhook. For `overlap` milliseconds, a day by default, requests are also signed with the previous secret. */
    async rotateSecret(name, { overlap } = {}) {
        const body = overlap === undefined ? {} : { overlap: `${overlap}ms` };
        return (await this.api.request("POST", path `/v1/admin/webhooks/${name}/rotate-secret`, { body })).secret;
    }
    /** Restarts the lanes of a webhook, including those that have stopped. With `skipBacklog`, the undelivered entries are never sent. */
    async resume(name, { skipBacklog = false } = {}) {
        await this.api.request("POST", path `/v1/admin/webhooks/${name}/resume`, { body: { skip_backlog: skipBacklog }, idempotent: !skipBacklog });
    }
    /** Resumes a webhook without ever sending the `event` of one of its failures. It fails with `conflict` if the event no longer blocks it. */
    async skipEvent(name, event) {
        await this.api.request("POST", path `/v1/admin/webhooks/${name}/resume`, { body: { skip_event: event } });
    }
}
