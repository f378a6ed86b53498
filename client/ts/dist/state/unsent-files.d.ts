import { type FileSource } from "../blob.js";
import type { Client } from "../client.js";
import type { Files } from "../files.js";
import { type Outgoing } from "../message.js";
import type { Attachment } from "../protocol.js";
import { type Storage } from "../storage.js";
/** The outbox's view of a storage. It stores each message in one row with its files, and runs the operations in the order of the calls. */
export declare class FileOutboxStorage implements Storage {
    #private;
    /** The keys that this object has written and not deleted. */
    readonly written: Set<string>;
    constructor(storage: Storage | undefined);
    get(key: string): Promise<unknown>;
    set(key: string, value: unknown): Promise<void>;
    delete(key: string): Promise<void>;
    list(start: string): Promise<[string, unknown][]>;
    clear(): Promise<void>;
    /** Resolves when the operations so far have finished. */
    idle(): Promise<unknown>;
}
type Report = (share: number) => void;
/** Uploads the files of a message, and returns them as attachments. */
export declare function uploadFiles(client: Client, files: Files, message: Outgoing, signal: AbortSignal, report: Report): Promise<Attachment[]>;
/** Returns the name to display and send for a file. */
export declare function nameOf(source: FileSource): string;
export {};
