import type { Requester } from "./request.js";

/** Manages the channel directory. Use it as `backend.channels`. */
export class Channels {
  constructor(private readonly api: Requester) {}

  /** Decides whether new accounts are added to a channel of the channel directory. */
  async setDefault(conv: string, isDefault: boolean): Promise<void> {
    await this.api.request("POST", "/v1/admin/channels/default", { body: { conv, default: isDefault }, idempotent: true });
  }

  /** Makes a channel public and lists it in the channel directory, or makes it private. Every user can read the whole history of a public channel. */
  async setListed(conv: string, listed: boolean): Promise<void> {
    await this.api.request("POST", "/v1/admin/channels/listed", { body: { conv, listed }, idempotent: true });
  }
}
