import { newID, randomHex } from "../ids.js";
import type { CreateOptions } from "../options.js";
import type { FoundMembers } from "../people.js";
import type { Ack, Change, Data, Info, Kind, Settings } from "../protocol.js";
import type { InboxFilter } from "../state/inbox-filter.js";
import { path, type Requester } from "./request.js";

/** An item of {@link Conversations.list}. */
export interface ListedConversation {
  conv: string;
  kind: Kind;
  /** The latest sequence number. */
  head: number;
  /** The number of messages that have been sent. */
  msg_no: number;
  /** The time of the latest entry, in Unix milliseconds. */
  time: number;
  /** The custom data. */
  data?: Data;
}

/** Manages conversations and their members, without being a member. Use it as `backend.conversations`. */
export class Conversations {
  constructor(private readonly api: Requester) {}

  /**
   * Creates a group conversation or channel that has exactly the listed members. It generates an ID unless `conv` is set. Repeating the call succeeds and
   * sets `dup`. It rejects with the code `exists` if the conversation was created with other settings or members.
   */
  async create({ conv = `g-${randomHex(10)}`, id = newID(), ...options }: CreateOptions): Promise<Ack & { conv: string }> {
    return { ...(await this.api.request<Ack>("POST", "/v1/conversations", { body: { conv, ...options }, key: id })), conv };
  }

  /** Returns a conversation's settings, custom data, latest sequence number and first 500 members. */
  async get(conv: string): Promise<Info> {
    return this.api.request("GET", path`/v1/conversations/${conv}`);
  }

  /** Changes the given settings. */
  async update(conv: string, settings: Settings): Promise<Ack> {
    return this.api.request("PATCH", path`/v1/conversations/${conv}`, { body: settings, key: newID() });
  }

  /** Permanently deletes a group conversation or channel for all members. */
  async delete(conv: string): Promise<Ack> {
    return this.api.request("DELETE", path`/v1/conversations/${conv}`, { key: newID() });
  }

  /** Yields every conversation of the cluster, in no particular order. `data` selects them as in an inbox filter. */
  async *list(filter?: Pick<InboxFilter, "data">): AsyncGenerator<ListedConversation> {
    type Page = { conversations: ListedConversation[]; page?: string };
    const data = filter?.data && JSON.stringify(filter.data);
    let page: string | undefined;
    do {
      const found: Page = await this.api.request("GET", "/v1/admin/conversations", { query: { limit: 200, page, data }, asApp: true });
      yield* found.conversations;
      page = found.page;
    } while (page);
  }

  /** Returns a page of the members whose name or ID contains `text`. `limit` is 60 by default, and at most 10,000. `page` is the previous page's `next`. */
  async members(conv: string, { text, offset, limit, page }: { text?: string; offset?: number; limit?: number; page?: string } = {}): Promise<FoundMembers> {
    return this.api.request("GET", path`/v1/conversations/${conv}/members`, { query: { q: text, offset, limit, page } });
  }

  /**
   * Adds up to 100 members, changes their roles, or removes them with the role `none`. All changes must be of the same kind.
   * With `unread`, added members start with the history unread, and are notified of it.
   */
  async changeMembers(conv: string, changes: Change[], options: { unread?: boolean } = {}): Promise<Ack> {
    return this.api.request("POST", path`/v1/conversations/${conv}/members`, { body: { changes, unread: options.unread }, key: newID() });
  }
}
