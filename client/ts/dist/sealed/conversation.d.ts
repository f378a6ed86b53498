import { ConvLog, ConvSecrets } from "./convlog.js";
import { Source, type Directory } from "./directory.js";
import type { UserSecrets } from "./userlog.js";
/** Problems that were detected while verifying a conversation. */
export interface Doubts {
    /** The server has not returned a required key log for a minute. The client keeps retrying. */
    waiting?: boolean;
    /**
     * Since the given time, `user` and this device have seen different histories. Either that user or the server is
     * dishonest.
     */
    split?: {
        user: string;
        since: number;
    };
    /** The server omitted entries or contradicted itself. This device no longer sends to the conversation. */
    broken?: boolean;
    /** The server rejected requests for Merkle proofs, so some entries are not verified. */
    unchecked?: boolean;
}
export declare class Conversation {
    readonly conv: string;
    readonly directory: Directory;
    readonly own: UserSecrets;
    private readonly changed;
    readonly source: Source;
    readonly log: ConvLog;
    readonly secrets: ConvSecrets;
    readonly doubts: Doubts;
    constructor(conv: string, directory: Directory, own: UserSecrets, changed?: () => void);
    get user(): string;
    doubt(doubts: Doubts): void;
    /** Fetches new entries and validates as many as possible without waiting. Passing the likely members saves a round trip. */
    fetch(members?: string[]): Promise<void>;
    /** Validates all key and membership entries up to and including `seq`. */
    upTo(seq: number): Promise<void>;
    /** Fetches and validates all current key and membership entries. */
    sync(): Promise<void>;
    /** Returns whether the server lists the user as a member at any point in the given range. */
    wasListed(from: number, to: number): boolean;
    private advance;
}
