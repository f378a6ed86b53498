import type { Storage } from "./storage.js";
/**
 * A {@link Storage} for Node.js that keeps each value in a file that only its owner can read. Several processes can share
 * the directory.
 *
 * @example
 * ```ts
 * import { connect } from "@chatnode/client";
 * import { FileStorage } from "@chatnode/client/file-storage";
 *
 * const chat = connect("http://127.0.0.1:7400", { token, storage: new FileStorage("./chat-data") });
 * ```
 */
export declare class FileStorage implements Storage {
    private readonly directory;
    private last;
    /** @param directory The directory for the files. It is created on the first write. */
    constructor(directory: string);
    get(key: string): Promise<unknown>;
    set(key: string, value: unknown): Promise<void>;
    delete(key: string): Promise<void>;
    list(prefix: string): Promise<[string, unknown][]>;
    clear(): Promise<void>;
    private inTurn;
    /**
     * Returns the file path for a key. It hashes the key, because keys can be too long for file names or differ only in
     * case.
     */
    private path;
    private paths;
    private read;
}
