import { type ReactElement } from "react";
import { type FileSource } from "../blob.js";
import type { Attachment as Attached } from "../protocol.js";
/** The props of {@link Attachment}. */
export interface AttachmentProps {
    conv: string;
    attachment: Attached;
    /** The file on this device, while the message is unsent. */
    source?: FileSource;
}
/** A photo, a file or a link to an external file. External files are never loaded automatically, because that would reveal the reader. */
export declare function Attachment({ conv, attachment, source }: AttachmentProps): ReactElement;
