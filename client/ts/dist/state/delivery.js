// How far messages have come: from the outbox into the log, and from there to their readers.
import { isImported } from "../message.js";
import { isMessage } from "./entries.js";
import { sizeOf } from "./membership.js";
const recentEntries = 60; // that are searched for a message whose entry arrives before its acknowledgment
/** The number of members up to which the server reports read receipts. */
export const receiptsMax = 100;
export const listOf = (receipts) => [...receipts].map(([user, positions]) => ({ user, ...positions }));
/** Returns the messages that the log lacks. An acknowledged message stays until its entry has arrived, so that it never disappears. */
export function withoutArrived(pending, log) {
    const arrived = ({ id, ack }) => (ack && ack.seq <= log.high) || log.newest?.entries.slice(-recentEntries).some((entry) => entry.id === id);
    return pending.some(arrived) ? pending.filter((message) => !arrived(message)) : pending;
}
/** Returns the receipts with new ones merged in. Positions never move backward, and unchanged receipts keep their identity. */
export function withReceipts(receipts, marks) {
    const next = new Map(receipts);
    for (const { user, read = 0, delivered = 0 } of marks) {
        const old = next.get(user) ?? { read, delivered };
        next.set(user, { read: Math.max(read, old.read), delivered: Math.max(delivered, old.delivered) });
    }
    return JSON.stringify([...next]) === JSON.stringify([...receipts]) ? receipts : next;
}
/** Returns whether an entry was written in its sender's absence: by the application, a webhook, an import or the scheduler. */
const isAutomatic = ({ device = "" }) => device.startsWith("!") || device === "scheduled";
/** Returns whether the server may have moved the user's read position to an entry. The others then get no receipt until the user sends a mark. */
export function isUnconfirmed(log, read, self) {
    const entry = log.find(read);
    if (!entry || !log.entries.some((one) => one.seq <= read && isMessage(one) && one.sender !== self))
        return false;
    if (entry.type === "member_added" && entry.changes?.some(({ user }) => user === self))
        return true;
    return isAutomatic(entry) && (entry.sender === self || isImported(entry));
}
/** Returns the members who cannot see a message because they joined later. Their receipts do not apply to it. `entries` are in ascending order. */
export function joinedAfter(seq, entries, info) {
    const [later, earlier] = [new Set(), new Set()];
    if (info?.policy === "all" || info?.open)
        return later;
    for (const entry of entries) {
        if (!entry.changes || entry.seq <= seq)
            continue;
        for (const { user } of entry.changes) {
            if (entry.type === "member_added" && !earlier.has(user))
                later.add(user);
            else if (!later.has(user))
                earlier.add(user);
            else if (entry.type === "member_removed")
                later.delete(user);
        }
    }
    return later;
}
/**
 * Returns how far one of the user's messages has come, and who has read it. It counts as delivered or read once that is true for all other
 * members. In a channel, it is only ever sent.
 */
export function deliveryOf(seq, self, facts) {
    const later = joinedAfter(seq, facts.events, facts.info);
    const others = facts.receipts.filter(({ user }) => user !== self && !later.has(user));
    const readers = others.filter(({ read = 0 }) => read >= seq).map(({ user }) => user);
    const complete = others.length > 0 && others.length >= sizeOf(facts) - 1 - later.size && facts.row?.kind !== "channel";
    if (!complete || others.some(({ read = 0, delivered = 0 }) => Math.max(read, delivered) < seq))
        return { state: "sent", readers };
    return { state: readers.length === others.length ? "read" : "delivered", readers };
}
/** Returns whether a row shows a message whose arrival on a device the server has not been told about. */
export const owesDelivery = (row) => (row.last?.seq ?? row.head) > Math.max(row.delivered, row.read) && row.role !== "none" && !row.deleted && sizeOf({ row }) <= receiptsMax;
/** Returns the receipts without those of the members whom new entries remove. */
export function receiptsAfter(receipts, entries) {
    const removed = entries.flatMap(({ type, changes = [] }) => (type === "member_removed" ? changes.map(({ user }) => user) : []));
    return removed.length ? new Map([...receipts].filter(([user]) => !removed.includes(user))) : receipts;
}
