const pagesMax = 100; // beyond this, the histories are treated as having nothing in common
/**
 * Finds how much of a locally cached history survived a restore from backup. Call it when `welcome.cluster` has changed,
 * with the last cached entry or acknowledgment. It returns that `seq` if the history is unchanged up to there. Otherwise
 * it returns the last unchanged entry, or 0 if there is none.
 *
 * It compares timestamps: every entry that a restored cluster adds is later than all entries of the old cluster. If
 * `exact` is false, `time` is only an upper bound for the entry's time.
 */
export async function commonSeq(client, conv, { seq, time }, exact = true) {
    let before = seq + 1;
    for (let pages = 0; pages < pagesMax; pages++) {
        const page = await client.history(conv, { before, limit: pages ? 200 : 1 }).catch((error) => {
            if (error.code !== "not_found")
                throw error;
            return { entries: [], head: 0 };
        });
        const [first] = page.entries;
        if (!first)
            return Math.min(page.head, before - 1); // the user cannot read earlier entries, so their loss does not matter
        const old = page.entries.filter((entry) => entry.time <= time).at(-1);
        // 0: both clusters ran at the same time, so timestamps prove nothing.
        if (old)
            return exact && old.seq === seq && old.time < time ? 0 : old.seq;
        before = first.seq;
    }
    return 0;
}
/** Compares each conversation with the restored server, resumes or ends its subscription, and reports the lost entries. */
export async function compare(client, subscriptions, sent, told) {
    const known = new Map();
    for (const { conv, next, seen } of subscriptions) {
        if (next > (known.get(conv)?.seq ?? -1))
            known.set(conv, { seq: next - 1, time: seen.time, exact: seen.seq === next - 1 });
    }
    for (const { conv = "", ack } of sent)
        if (ack && ack.seq >= (known.get(conv)?.seq ?? 0))
            known.set(conv, { ...ack, exact: true });
    for (const [conv, at] of known) {
        let common;
        while (common === undefined) {
            // Retry after a timeout. If the conversation cannot be read, assume that nothing survived.
            common = await commonSeq(client, conv, at, at.exact).catch((error) => (error.code === "timeout" ? undefined : 0));
        }
        if (client.state.phase === "closed")
            return;
        for (const subscription of subscriptions)
            if (subscription.conv === conv)
                subscription.settle(common);
        const lost = sent.filter((message) => message.conv === conv && message.ack.seq > common);
        if (common < at.seq)
            told({ conv, common, seen: at.seq, lost });
    }
}
