import { ChatError } from "../errors.js";
import { pauseAfter } from "../retry.js";
import { sleep } from "./request.js";
const defaultWait = 30_000;
const responseTime = 20_000; // in addition to the wait
const pollPause = 10; // least time between two polls that drain the stream, so that a busy stream arrives in batches
/** The change stream: every entry of every conversation, without gaps. See docs/guides/change-stream.md. */
export class Changes {
    api;
    constructor(api) {
        this.api = api;
    }
    /** Enables the change stream for the whole cluster. It requires an administrator, and has no effect if the stream is enabled. */
    async enable() {
        await this.api.request("POST", "/v1/admin/changes/enable", { idempotent: true });
    }
    /** Disables the change stream, which expires all cursors and stops all cluster webhooks. It requires an administrator. */
    async disable() {
        await this.api.request("POST", "/v1/admin/changes/disable", { idempotent: true });
    }
    /**
     * Returns one page. It rejects with the code `conflict` if the stream is disabled, `expired` if unread changes are no longer kept, and
     * `wrong_cluster` if the cluster was restored from a backup.
     */
    read(options = {}) {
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
    async *follow(options = {}) {
        const { signal, onRetry, wait = defaultWait } = options;
        let { cursor } = options;
        for (let failures = 0; !signal?.aborted;) {
            const began = performance.now();
            let page;
            try {
                page = await this.poll({ ...options, cursor, wait }, false);
            }
            catch (error) {
                if (signal?.aborted)
                    return;
                if (!(error instanceof ChatError) || !error.retry)
                    throw error;
                onRetry?.(error);
                await sleep(pauseAfter(error, Math.min(failures++, 3)), signal);
                continue;
            }
            failures = 0;
            if (page.cursor !== cursor) {
                cursor = page.cursor;
                yield page;
            }
            if (!page.more)
                await sleep(began + pollPause - performance.now(), signal);
        }
    }
    poll({ cursor, types, slots, limit, wait = 0, signal }, idempotent) {
        const body = { cursor, types, slots, limit, wait: `${wait}ms` };
        return this.api.request("POST", "/v1/changes", { body, idempotent, timeout: wait + responseTime, signal });
    }
}
