import { ChatError } from "../errors.js";
import type { Entry } from "../protocol.js";
import { pauseAfter } from "../retry.js";
import { sleep, type Requester } from "./request.js";

const defaultWait = 30_000;
const responseTime = 20_000; // in addition to the wait
const pollPause = 10; // least time between two polls that drain the stream, so that a busy stream arrives in batches

/** The types of entries by which the change stream can be filtered. A deleted message counts as "message". */
export type ChangeType = "created" | "message" | "member_added" | "member_removed" | "role_changed" | "edit" | "redact" | "react" | "key";

/** Selects a part of the change stream. */
export interface ChangesOptions {
  /** The cursor of an earlier page. Without it, the stream starts at the current position. */
  cursor?: string;
  /** The types of entries to return. The default is all types. */
  types?: ChangeType[];
  /** A range such as "0-1023", to divide the stream among consumers. The default is all slots. */
  slots?: string;
  /** The maximum number of entries per page, at most 1,000. The default is 500. */
  limit?: number;
  /** How long the server may wait for a change, in milliseconds. By default, `read` does not wait, and `follow` waits for 30 seconds. */
  wait?: number;
  /** Cancels `read`, and ends `follow`. */
  signal?: AbortSignal;
  /** Called with each temporary error that `follow` retries. */
  onRetry?: (error: ChatError) => void;
}

/** One page of the change stream. */
export interface ChangePage {
  /** The position after this page. Store it together with the effects of the page. */
  cursor: string;
  /** More changes can be read immediately. */
  more: boolean;
  /** Part of the cluster was unavailable. Its changes come in a later page. */
  partial: boolean;
  /** The new entries of each conversation, in ascending order. */
  changes: { conv: string; entries: Entry[] }[];
}

/** The change stream: every entry of every conversation, without gaps. See docs/guides/change-stream.md. */
export class Changes {
  constructor(private readonly api: Requester) {}

  /** Enables the change stream for the whole cluster. It requires an administrator, and has no effect if the stream is enabled. */
  async enable(): Promise<void> {
    await this.api.request("POST", "/v1/admin/changes/enable", { idempotent: true });
  }

  /** Disables the change stream, which expires all cursors and stops all cluster webhooks. It requires an administrator. */
  async disable(): Promise<void> {
    await this.api.request("POST", "/v1/admin/changes/disable", { idempotent: true });
  }

  /**
   * Returns one page. It rejects with the code `conflict` if the stream is disabled, `expired` if unread changes are no longer kept, and
   * `wrong_cluster` if the cluster was restored from a backup.
   */
  read(options: ChangesOptions = {}): Promise<ChangePage> {
    return this.poll(options, true);
  }

  /**
   * Yields each page that advances the cursor, even if the page is empty. In particular, without `cursor` the first page is empty and has
   * the starting position. It retries temporary errors indefinitely, throws the other errors of {@link read}, and ends when `signal` aborts.
   *
   * @example
   * ```ts
   * for await (const page of backend.changes.follow({ cursor: await loadCursor() })) {
   *   await saveInOneTransaction(page.changes, page.cursor);
   * }
   * ```
   */
  async *follow(options: ChangesOptions = {}): AsyncGenerator<ChangePage, void, undefined> {
    const { signal, onRetry, wait = defaultWait } = options;
    let { cursor } = options;
    for (let failures = 0; !signal?.aborted; ) {
      const began = performance.now();
      let page: ChangePage;
      try {
        page = await this.poll({ ...options, cursor, wait }, false);
      } catch (error) {
        if (signal?.aborted) return;
        if (!(error instanceof ChatError) || !error.retry) throw error;
        onRetry?.(error);
        await sleep(pauseAfter(error, Math.min(failures++, 3)), signal);
        continue;
      }
      failures = 0;
      if (page.cursor !== cursor) {
        cursor = page.cursor;
        yield page;
      }
      if (!page.more) await sleep(began + pollPause - performance.now(), signal);
    }
  }

  private poll({ cursor, types, slots, limit, wait = 0, signal }: ChangesOptions, idempotent: boolean): Promise<ChangePage> {
    const body = { cursor, types, slots, limit, wait: `${wait}ms` };
    return this.api.request<ChangePage>("POST", "/v1/changes", { body, idempotent, timeout: wait + responseTime, signal });
  }
}
