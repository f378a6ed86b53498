import { type Outgoing } from "../message.js";
import type { Entry, FeedRow, Info, Receipt } from "../protocol.js";
import type { MessageLog } from "./log.js";
/** The number of members up to which the server reports read receipts. */
export declare const receiptsMax = 100;
/** The read and delivery positions of other members, by user ID. */
export type Receipts = ReadonlyMap<string, {
    read: number;
    delivered: number;
}>;
export declare const listOf: (receipts: Receipts) => Receipt[];
/** Returns the messages that the log lacks. An acknowledged message stays until its entry has arrived, so that it never disappears. */
export declare function withoutArrived<T extends Outgoing>(pending: T[], log: MessageLog): T[];
/** Returns the receipts with new ones merged in. Positions never move backward, and unchanged receipts keep their identity. */
export declare function withReceipts(receipts: Receipts, marks: Receipt[]): Receipts;
/** Returns whether the server may have moved the user's read position to an entry. The others then get no receipt until the user sends a mark. */
export declare function isUnconfirmed(log: MessageLog, read: number, self: string): boolean;
/** Returns the members who cannot see a message because they joined later. Their receipts do not apply to it. `entries` are in ascending order. */
export declare function joinedAfter(seq: number, entries: readonly Entry[], info: Info | null | undefined): Set<string>;
export interface Delivery {
    state: "sent" | "delivered" | "read";
    readers: string[];
}
/** What the delivery of a message depends on. `events` must include the changes of members since that message, in ascending order. */
export interface DeliveryFacts {
    receipts: readonly Receipt[];
    events: readonly Entry[];
    info?: Info | null;
    row?: Partial<FeedRow> | null;
}
/**
 * Returns how far one of the user's messages has come, and who has read it. It counts as delivered or read once that is true for all other
 * members. In a channel, it is only ever sent.
 */
export declare function deliveryOf(seq: number, self: string, facts: DeliveryFacts): Delivery;
/** Returns whether a row shows a message whose arrival on a device the server has not been told about. */
export declare const owesDelivery: (row: FeedRow) => boolean;
/** Returns the receipts without those of the members whom new entries remove. */
export declare function receiptsAfter(receipts: Receipts, entries: Entry[]): Receipts;
