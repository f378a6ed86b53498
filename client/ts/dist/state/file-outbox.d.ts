import type { Outgoing } from "../message.js";
import { Outbox, type Item } from "../outbox.js";
import type { Attachment } from "../protocol.js";
import type { FileOutboxStorage } from "./unsent-files.js";
/** Uploads the files of a message. `progress` is called with a share from 0 to 1. */
export type Upload = (message: Outgoing, signal: AbortSignal, progress: (share: number) => void) => Promise<Attachment[]>;
/**
 * The outbox of `createClient`. It uploads the files of a message before sending it. While its client is stopped, other clients may take over
 * its stored messages, because a stopped client may never start again.
 */
export declare class FileOutbox extends Outbox {
    #private;
    protected readonly uploads = true;
    protected readonly storage: FileOutboxStorage;
    constructor(upload: Upload, ...args: ConstructorParameters<typeof Outbox>);
    pause(): void;
    /** Also forgets the messages that another client has taken over during a pause, and may have sent or discarded. */
    load(user: string): Promise<void>;
    retry(id: string): void;
    protected adopt(key: string, message: Outgoing): void;
    protected store(item: Item): void;
    protected remove(item: Item): void;
    protected prepared(item: Item): Outgoing | undefined;
}
