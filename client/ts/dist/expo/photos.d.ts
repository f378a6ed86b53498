import type { FileSource } from "../blob.js";
/** Lets the user choose photos, and returns scaled copies that every browser can display. Encoding them again drops their metadata. */
export declare function pickPhotos(): Promise<FileSource[]>;
/** Like {@link pickPhotos}, with the camera. */
export declare function takePhoto(): Promise<FileSource[]>;
