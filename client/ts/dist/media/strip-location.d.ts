/** Removes as much of a location as possible. */
export declare function scrubLocation(file: Blob): Promise<{
    blob: Blob;
    mayRemain: boolean;
}>;
/** Like {@link stripLocation}, but the error has the given name, and a location that is `allowed` may remain. */
export declare function checkedCopy(file: Blob, name: string, allowed: boolean): Promise<Blob>;
/**
 * Returns a photo or video without its GPS location, and any other file unchanged. Rejects with the reason `file_location` if a location may
 * remain, such as the GPS track of an action camera.
 */
export declare function stripLocation(file: Blob): Promise<Blob>;
