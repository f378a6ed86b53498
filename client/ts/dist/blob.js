import { asChatError, ChatError } from "./errors.js";
import { bounded } from "./transfer.js";
/** Returns the contents of a file. A URI is read into memory. Rejects with `invalid` if the file is missing. */
export async function blobOf(source) {
    if (!("uri" in source))
        return source;
    try {
        const base64 = /^data:([^,]*);base64,/.exec(source.uri); // React Native for Android cannot fetch these
        if (base64)
            return blobOfBytes(Uint8Array.from(atob(source.uri.slice(base64[0].length)), (char) => char.charCodeAt(0)), source.type ?? base64[1]);
        // Expo replaces fetch, so only XMLHttpRequest reaches the URI handlers of React Native in every application.
        const blob = await bounded((globalThis.XMLHttpRequest ? byXHR : byFetch)(source.uri), "the file");
        return source.type ? blob.slice(0, blob.size, source.type) : blob;
    }
    catch (cause) {
        throw asChatError(cause, "invalid", `cannot read the file ${source.name ?? source.uri.slice(0, 200)}: it was moved or deleted`);
    }
}
/** React Native cannot create a Blob from bytes. There, the result has only the members that an upload needs. */
function blobOfBytes(bytes, type) {
    try {
        return new Blob([bytes], { type });
    }
    catch {
        return { type, size: bytes.length, slice: (from, to) => blobOfBytes(bytes.slice(from, to), ""), arrayBuffer: async () => bytes.buffer };
    }
}
function byXHR(uri) {
    return new Promise((resolve, reject) => {
        const xhr = new XMLHttpRequest();
        xhr.open("GET", uri);
        xhr.responseType = "blob";
        xhr.onload = () => (xhr.status < 300 ? resolve(xhr.response) : reject(new Error(`status ${xhr.status}`)));
        xhr.onerror = xhr.onabort = xhr.ontimeout = reject;
        xhr.send();
    });
}
async function byFetch(uri) {
    const response = await fetch(uri);
    if (!response.ok)
        throw new Error(`status ${response.status}`);
    return response.blob();
}
/** Returns the bytes of a Blob. React Native's Blob lacks `arrayBuffer`. */
export async function bufferOf(blob) {
    try {
        if (blob.arrayBuffer)
            return await blob.arrayBuffer();
        return await new Promise((resolve, reject) => {
            const reader = new FileReader();
            reader.onload = () => resolve(reader.result);
            reader.onerror = () => reject(reader.error);
            reader.readAsArrayBuffer(blob);
        });
    }
    catch (cause) {
        throw new ChatError("invalid", "cannot read the file: it was changed, moved or deleted", 0, { cause });
    }
}
