import { type FileSource } from "../blob.js";
import { type ChatError } from "../errors.js";
import type { SealedAttachment } from "../sealed/content.js";
import type { Uploads } from "./uploads.js";
/** The stored form of a {@link FileUpload}. */
export interface UploadRecord {
    key: string;
    /** The name and size of the file as it was selected. The size is 0 for a URI. */
    name: string;
    size: number;
    attachment: SealedAttachment;
    /** When the upload finished, or 0. */
    doneAt: number;
    /** The cluster that received the file. */
    cluster?: string;
    /** Whether a photo keeps its size and format. */
    original?: boolean;
    /** Whether the file is sent even if its location cannot be removed. */
    locationAllowed?: boolean;
    /** With the same seed, a file is encrypted to the same bytes, so that its upload can resume. */
    seed?: string;
}
/**
 * An upload goes from `preparing` through `sending` or `waiting` (for a connection) to `done`. It can be retried if it has `failed`, but not
 * if it was `refused`. It is `missing` if the device could not store the file before a restart, so that the user must select it again.
 */
export type UploadState = "preparing" | "sending" | "waiting" | "done" | "failed" | "refused" | "missing";
/** One file of a tray or of an unsent message. It is prepared at once, and uploaded while the client is connected. */
export declare class FileUpload {
    #private;
    readonly conv: string;
    /** It is replaced, never modified. */
    record: UploadRecord;
    state: UploadState;
    /** Why the upload has stopped. The SDK adds the reasons `file_unreadable`, `file_location`, `file_missing` and `file_different`. */
    error: ChatError | undefined;
    /** The number of bytes that have been uploaded. */
    sent: number;
    /** The file as it was selected. */
    source: FileSource | undefined;
    /** @internal Whether later messages wait for the upload. It then fails after five minutes without progress. */
    blocking: boolean;
    /** @internal Whether the device has no copy of the file that would survive a restart. */
    unsaved: boolean;
    /** @internal Resolves when `source` has been copied or loaded. */
    loaded: Promise<unknown> | undefined;
    /** @internal The text from which the file's ID is derived, so that an upload without a stored record resumes after a restart. */
    idSource: string | undefined;
    /** @internal */
    constructor(all: Uploads, conv: string, 
    /** It is replaced, never modified. */
    record: UploadRecord);
    /** Identifies the upload, unlike `attachment.file`, which changes if it starts over. */
    get key(): string;
    /** The attachment that the file becomes, as far as it is known. */
    get attachment(): SealedAttachment;
    /** The share that has been uploaded, from 0 to 1. */
    get progress(): number;
    /** Whether the file was removed or sent. */
    get ended(): boolean;
    /** Starts or resumes the upload. With `over`, it abandons what was uploaded. */
    start(over?: boolean): void;
    /** Provides the file of a `missing` upload. */
    supply(source: FileSource): void;
    /** Uploads a file that was refused with the reason `file_location`. Ask the user first, because its readers may learn where it was recorded. */
    allowLocation(): void;
    /** Sets the alternative text. */
    describe(alt: string): void;
    /** Cancels the upload, and removes the file from its tray or message. A message that has no other file is discarded. */
    remove(): void;
    /** @internal Deletes the file from the device, and also from the server unless a message may refer to it. */
    end(attached: boolean): void;
    /** @internal Continues after a restart. Unless the upload is `final`, it is verified if the server may have deleted it, or lost it in a restore. */
    resume(final?: boolean): void;
    /** @internal */
    pause(): void;
}
/** Returns the `type` field of an attachment, if the file has a type that the server accepts. */
export declare function typeOf({ type }: FileSource): {
    type?: string;
};
