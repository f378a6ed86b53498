import { type FileSource } from "../blob.js";
import type { Drawn } from "./draw.js";
import type { Shape } from "./measure.js";
/** Returns a function that runs tasks one at a time. */
export declare function serial(): <T>(task: () => Promise<T>) => Promise<T>;
/**
 * Removes the location of a photo or video, which keeps its size. So that the file is not sent, it rejects if its code cannot be loaded, or if
 * a location may remain and is not `allowed`.
 */
export declare function withoutLocation(file: Blob, name: string, allowed: boolean): Promise<Blob>;
/** Loads the code that transfers files. */
export declare const loadFileClient: () => Promise<typeof import("./file-client.js")>;
/** Loads the code that prepares and sends files in advance, because browsers remember a failed import until the page is reloaded. */
export declare function preloadPreparation(): void;
/** Returns a file name that the server accepts, with the same extension. */
export declare function cleanName(name: string): string;
interface PrepareOptions {
    /** Keeps the size and format of a photo. */
    original: boolean;
    signal: AbortSignal;
    /** Called as soon as the dimensions are known, so that a view can reserve the space. */
    measured(this: void, shape: Shape): void;
}
/** Scales a photo and creates a thumbnail, if the platform can draw the file. The results may still contain a location. */
export declare function prepare(source: FileSource, file: Blob, { original, signal, measured }: PrepareOptions): Promise<Drawn & {
    blob: Blob;
}>;
export {};
