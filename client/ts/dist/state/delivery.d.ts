import { type Outgoing } from "../message.js";
import type { Entry, Receipt } from "../protocol.js";
import type { MessageLog } from "./log.js";
/** The number of members up to which the server reports read receipts. */
export declare const receiptsMax = 100;
/** The read and delivery positions of other members, by user ID. */
export type Receipts = ReadonlyMap<string, {
    read: number;
    delivered: number;
}>;
/** Returns the unsent messages with one added or updated. */
export declare function withOutgoing<T extends Outgoing>(pending: T[], message: T): T[];
/** Returns the messages that the log lacks. An acknowledged message stays until its entry has arrived, so that it never disappears. */
export declare function withoutArrived<T extends Outgoing>(pending: T[], log: MessageLog): T[];
/** Returns the receipts with new ones merged in. Positions never move backward. */
export declare function withReceipts(receipts: Receipts, marks: Receipt[]): Receipts;
/** Returns the receipts after new entries. The author of a message has read up to it, and the server sends no receipt for that. */
export declare function receiptsAfter(receipts: Receipts, entries: Entry[], self: string, members: number): Receipts;
