import type { Uploads } from "../media/uploads.js";
import type { Message, Outgoing } from "../message.js";
import { Outbox, type Item, type Row } from "../outbox.js";
import { type FileOutboxStorage } from "./unsent-files.js";
/**
 * The outbox of `createClient`. It sends a message once its files are uploaded. A message from a tray brings running `uploads`, whereas those of
 * plain `files` start when it is the message's turn. While the client is stopped, other clients may take over its stored messages, because a
 * stopped client may never start again.
 */
export declare class FileOutbox extends Outbox {
    #private;
    protected readonly uploads = true;
    protected readonly storage: FileOutboxStorage;
    constructor(uploads: () => Uploads, ...args: ConstructorParameters<typeof Outbox>);
    start(): void;
    close(): void;
    pause(): void;
    /** Also forgets the messages that another client has taken over during a pause, and may have sent or discarded. */
    load(user: string): Promise<void>;
    retry(id: string): void;
    /** Treats a tray's message that failed because of a location like one whose files were all removed, so that its text returns to the draft. */
    discard(id: string): boolean;
    /** A message whose files are not uploaded has not been transmitted. */
    protected adopt(key: string, row: Row): void;
    protected isVolatile(item: Item): boolean;
    protected store(item: Item): void;
    protected unstore(item: Item): void;
    /** A background message has a lane of its own, so that nothing waits for it. */
    protected lane(message: Message): string;
    protected prepared(item: Item): Outgoing | undefined;
}
