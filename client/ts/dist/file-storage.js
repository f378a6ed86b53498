// A Storage for Node.js. It has its own entry point so that browser bundles do not import Node.js modules.
import { mkdir, open, readdir, readFile, rename, rm } from "node:fs/promises";
import { ChatError } from "./errors.js";
import { hex, randomHex } from "./ids.js";
import { sha256 } from "./sha256.js";
const ownFile = /^[a-z]*-[\da-f]{32}\.json$/;
/** File names start with the first word of the key, so that listing a prefix need not read every file. */
const kindOf = (key) => /^[a-z]{0,32}/.exec(key)[0];
function unlessAbsent(error) {
    if (error.code !== "ENOENT")
        throw error;
    return undefined;
}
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
export class FileStorage {
    directory;
    last = Promise.resolve(); // serializes changes in the order of the calls
    /** @param directory The directory for the files. It is created on the first write. */
    constructor(directory) {
        this.directory = directory;
    }
    async get(key) {
        await this.last;
        return (await this.read(this.path(key)))?.[1];
    }
    set(key, value) {
        const text = `${JSON.stringify({ key, value })}\n`;
        return this.inTurn(async () => {
            await mkdir(this.directory, { recursive: true, mode: 0o700 });
            const fresh = `${this.path(key)}.${randomHex(8)}`;
            const file = await open(fresh, "wx", 0o600);
            try {
                await file.writeFile(text).then(() => file.sync()).finally(() => file.close());
                await rename(fresh, this.path(key));
            }
            finally {
                await rm(fresh, { force: true });
            }
            // Windows cannot sync a directory.
            await open(this.directory, "r").then((names) => names.sync().finally(() => names.close())).catch(() => { });
        });
    }
    delete(key) {
        return this.inTurn(() => rm(this.path(key), { force: true }));
    }
    async list(prefix) {
        await this.last;
        const rows = [];
        for (const path of await this.paths(kindOf(prefix))) {
            const row = await this.read(path);
            if (row?.[0].startsWith(prefix))
                rows.push(row);
        }
        return rows.sort(([a], [b]) => (a < b ? -1 : 1));
    }
    clear() {
        return this.inTurn(async () => {
            for (const path of await this.paths(""))
                await rm(path, { force: true });
        });
    }
    inTurn(work) {
        const done = this.last.then(work);
        this.last = done.catch(() => { });
        return done;
    }
    /**
     * Returns the file path for a key. It hashes the key, because keys can be too long for file names or differ only in
     * case.
     */
    path(key) {
        return `${this.directory}/${kindOf(key)}-${hex(sha256(new TextEncoder().encode(key))).slice(0, 32)}.json`;
    }
    async paths(kind) {
        const names = (await readdir(this.directory).catch(unlessAbsent)) ?? [];
        return names.filter((name) => ownFile.test(name) && name.startsWith(kind)).map((name) => `${this.directory}/${name}`);
    }
    async read(path) {
        const text = await readFile(path, "utf8").catch(unlessAbsent);
        if (text === undefined)
            return undefined;
        try {
            const { key, value } = JSON.parse(text.replace(/^\ufeff/, ""));
            return [key.toString(), value];
        }
        catch (cause) {
            throw new ChatError("corrupt", `${path} is corrupt: restore it from a backup, or delete it`, 0, { cause });
        }
    }
}
