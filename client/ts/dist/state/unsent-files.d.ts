import { type FileSource, type MeasuredFile } from "../blob.js";
import { type Storage } from "../storage.js";
export declare const copiedMax: number;
export interface StoredFile extends Partial<MeasuredFile> {
    contents?: Blob | ArrayBuffer | string;
}
/** The outbox's view of a storage. It stores the files of messages too, and keeps each row's operations in order. */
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
    /** Resolves when the writes so far have finished. */
    idle(): Promise<unknown>;
}
/** Deletes the unsent messages, files and verified histories of a user. Without a user, it deletes everyone's unsent messages. */
export declare function deleteUserData(storage: Storage, user: string): Promise<void>;
export declare function storedFormOf(file: FileSource, binary: boolean): Promise<StoredFile>;
export declare function sourceOf({ name, type, uri, contents, ...measured }: StoredFile): FileSource;
/** Returns a file as it was when it was first stored. */
export declare function asStored(file: FileSource): FileSource;
