// Turns a selected file into what is uploaded.
import { blobOf } from "../blob.js";
import { withTimeout } from "../retry.js";
import { previewBytesMax } from "./scale.js";
const loadWithin = 15_000; // ms
const nameBytesMax = 255;
/** Returns a function that runs tasks one at a time. */
export function serial() {
    let last = Promise.resolve();
    return (task) => {
        const result = last.then(task);
        last = result.then(() => { }, () => { });
        return result;
    };
}
const inTurn = /* @__PURE__ */ serial(); // ten decoded photos would not fit in the memory of a phone
/** Loads the code that needs a canvas. Resolves with undefined outside browsers, and if the download fails. */
async function loadDrawing() {
    return globalThis.document && withTimeout(import("./draw.js"), loadWithin, "loading").catch(() => undefined);
}
/**
 * Removes the location of a photo or video, which keeps its size. So that the file is not sent, it rejects if its code cannot be loaded, or if
 * a location may remain and is not `allowed`.
 */
export async function withoutLocation(file, name, allowed) {
    const { checkedCopy } = await withTimeout(import("./strip-location.js"), loadWithin, "loading");
    return inTurn(() => checkedCopy(file, name, allowed));
}
/** Loads the code that transfers files. */
export const loadFileClient = () => withTimeout(import("./file-client.js"), loadWithin, "loading");
/** Loads the code that prepares and sends files in advance, because browsers remember a failed import until the page is reloaded. */
export function preloadPreparation() {
    void Promise.allSettled([loadDrawing(), loadFileClient(), import("./strip-location.js")]);
}
/** Returns a file name that the server accepts, with the same extension. */
export function cleanName(name) {
    const letters = [...name.replace(/[\p{Cc}\p{Cs}\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069/\\]/gu, "").trim()];
    while (new TextEncoder().encode(letters.join("")).length > nameBytesMax)
        letters.splice(-10, 1);
    return letters.join("") || "file";
}
/** Scales a photo and creates a thumbnail, if the platform can draw the file. The results may still contain a location. */
export async function prepare(source, file, { original, signal, measured }) {
    const thumbnail = source.preview;
    const given = thumbnail?.uri ? await blobOf(thumbnail).catch(() => undefined) : undefined;
    const drawing = !given && /^(image|video)\//.test(file.type) ? await loadDrawing() : undefined;
    const shape = await drawing?.measure(file);
    if (shape && !signal.aborted)
        measured(shape);
    return inTurn(async () => {
        if (signal.aborted)
            throw new Error("canceled");
        const drawn = shape && (await drawing.drawFile(file, shape, original).catch(() => undefined));
        return { ...(given && given.size <= previewBytesMax && { preview: given }), ...drawn, blob: drawn?.blob ?? file };
    });
}
