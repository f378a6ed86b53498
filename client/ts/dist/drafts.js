/**
 * Returns the drafts that changed after the version `since`, including cleared ones, oldest change first. With `follow`,
 * the client's `frame` event delivers a `drafts_changed` frame for each later change, until the connection closes.
 */
export async function readDrafts(client, { since = 0, follow = false } = {}) {
    const all = [];
    for (;;) {
        const { drafts, more } = await client.request({ type: "drafts", since: all.at(-1)?.version ?? since, follow });
        all.push(...drafts);
        if (!more || !drafts.length)
            return all;
    }
}
/**
 * Saves or clears a draft, and returns it with its new version. Rejects with `conflict` if another device has changed it
 * since `base`.
 */
export async function saveDraft(client, change) {
    const { drafts } = await client.request({ type: "draft", ...change });
    return drafts[0];
}
