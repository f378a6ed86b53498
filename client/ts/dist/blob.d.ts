/** A file to send: a Blob, or the URI of a file on a phone, as image and document pickers return it. */
export type FileSource = Blob | {
    uri: string;
    name?: string;
    type?: string;
};
/** Returns the contents of a file. A URI is read into memory. Rejects with `invalid` if the file is missing. */
export declare function blobOf(source: FileSource): Promise<Blob>;
/** Returns the bytes of a Blob. React Native's Blob lacks `arrayBuffer`. */
export declare function bufferOf(blob: Blob): Promise<ArrayBuffer>;
