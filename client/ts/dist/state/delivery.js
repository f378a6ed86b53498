// How far messages have come: from the outbox into the log, and from there to their readers.
import { isImported } from "../message.js";
import { isMessage } from "./entries.js";
const recentEntries = 60; // that are searched for a message whose entry arrives before its acknowledgment
/** The number of members up to which the server reports read receipts. */
export const receiptsMax = 100;
/** Returns the unsent messages with one added or updated. */
export function withOutgoing(pending, message) {
    return pending.some(({ id }) => id === message.id) ? pending.map((old) => (old.id === message.id ? message : old)) : [...pending, message];
}
/** Returns the messages that the log lacks. An acknowledged message stays until its entry has arrived, so that it never disappears. */
export function withoutArrived(pending, log) {
    const arrived = ({ id, ack }) => (ack && ack.seq <= log.high) || log.newest?.entries.slice(-recentEntries).some((entry) => entry.id === id);
    return pending.some(arrived) ? pending.filter((message) => !arrived(message)) : pending;
}
/** Returns the receipts with new ones merged in. Positions never move backward. */
export function withReceipts(receipts, marks) {
    const next = new Map(receipts);
    for (const { user, read = 0, delivered = 0 } of marks) {
        const old = next.get(user) ?? { read, delivered };
        next.set(user, { read: Math.max(read, old.read), delivered: Math.max(delivered, old.delivered) });
    }
    return next;
}
/** Returns the receipts after new entries. The author of a message has read up to it, and the server sends no receipt for that. */
export function receiptsAfter(receipts, entries, self, members) {
    const written = members > receiptsMax ? [] : entries.filter((entry) => isMessage(entry) && entry.sender !== self && !entry.only && !isImported(entry));
    const removed = entries.flatMap(({ type, changes = [] }) => (type === "member_removed" ? changes.map(({ user }) => user) : []));
    if (!written.length && !removed.length)
        return receipts;
    const next = withReceipts(receipts, written.map(({ sender, seq }) => ({ user: sender, read: seq })));
    return new Map([...next].filter(([user]) => !removed.includes(user)));
}
