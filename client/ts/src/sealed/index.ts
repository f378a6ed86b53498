/**
 * End-to-end encryption for private conversations. Start with {@link Sealed}. README.md is a tutorial, and
 * docs/internals/encryption-spec.md is the specification.
 *
 * @packageDocumentation
 */
export type { DeviceState, Listed, News } from "./account.js";
export { Refusal } from "./bytes.js";
export type { SealedAttachment, SealedBlob } from "./content.js";
export { downloadSealed, newFileKey, readSealed, sealedSize, uploadSealed, type SealedUpload, type SealedUploadOptions } from "./files.js";
export { openNotice, type SealedNotice } from "./notice.js";
export type { Guest } from "./pair.js";
export type { OpenedEntry, Unreadable } from "./reader.js";
export type { Status } from "./room.js";
export { Sealed, type SealedEvents, type SealedOptions } from "./sealed.js";
export { BrowserDeviceStore } from "./store.js";
