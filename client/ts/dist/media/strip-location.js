// Removes the GPS location from a photo or video without re-encoding it. Only the location is overwritten, so all offsets in the
// file stay valid. The Go package client/preview implements the same rules, and client/testdata/location.json tests both.
import { bufferOf, joinBlobs, latin1Of, nameOf } from "../blob.js";
import { errorOf } from "../errors.js";
const scanBytesMax = 256 << 20; // bytes of a photo, or of one metadata box of a video, that are examined
const matroskaTagBytes = 1 << 20; // bytes that are examined at each end of a Matroska file
const boxesMax = 100_000; // top-level boxes of a video
const visitedMax = 100_000; // bounds the work for a crafted file, in which thousands of TIFF headers share long chains of directories
const bytesOf = async (blob, from, to) => new Uint8Array(await bufferOf(blob.slice(from, Math.min(to, blob.size))));
const viewOf = (bytes) => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
function blank(bytes, text, pattern) {
    for (const { index, 0: found } of text.matchAll(pattern))
        bytes.fill(0x20, index, index + found.length);
}
const tiffHeader = /II\*\0|MM\0\*|IIRO|IIU\0/g; // also the variants in Olympus and Panasonic raw files
const tagGPS = 0x8825;
const typeBytes = [0, 1, 1, 2, 4, 8, 1, 1, 2, 4, 8, 4, 8];
const xmpName = String.raw `[\w-]{1,40}:(?:GPS\w*|Latitude|Longt?itude)`; // DJI writes "Longtitude"
const xmpProperty = new RegExp(String.raw `[ \t\r\n]${xmpName}=(?:"[^"<]*"|'[^'<]*')|<(${xmpName})(?: [^<>]*)?>(?:[^]{0,1000}?</\1>|[ -;=-~]*)`, "gi");
const iso6709 = /[+-]\d\d(?:\.\d+)?[+-]\d{3}(?:\.\d+)?(?:[+-][\d.]+)?(?:CRS\w+)?\//g;
// PNG chunks that can hold a location in a form that the other rules cannot read.
const encodedChunk = /^((iTXt|tEXt|zTXt)(Raw profile type (exif|xmp|APP1)|exif:GPS)|zTXtXML:com\.adobe\.xmp|iTXtXML:com\.adobe\.xmp\0[^\0]|zxIf)/;
// Signs of a location that no rule removes: coordinates in malformed XMP or in Sony's XML, compressed XMP in HEIC, the GPS tracks of action
// cameras, drones and dashcams, Canon's GPS box, and compressed metadata in JPEG XL.
const locationTrace = /:GPSLatitude|:GPSLongitude|name="Latitude"|application\/rdf\+xml\0deflate|\0\0[^]{2}(?:gpmd|camm|djmd|rtmd|gps |CMT4|brob)/;
/** Empties the GPS directory of each image of a TIFF structure. */
function scrubExif(tiff, scan) {
    const [view, little] = [viewOf(tiff), tiff[0] === 0x49];
    const u16 = (at) => (at + 2 <= tiff.length ? view.getUint16(at, little) : 0);
    const u32 = (at) => (at + 4 <= tiff.length ? view.getUint32(at, little) : 0);
    const entriesOf = (at) => {
        const length = scan.visited > visitedMax ? 0 : Math.min(u16(at), 500);
        const entries = Array.from({ length }, (_, i) => at + 2 + i * 12).filter((entry) => entry + 12 <= tiff.length);
        scan.visited += 1 + entries.length;
        return entries;
    };
    const empty = (directory) => {
        const entries = entriesOf(directory);
        if (directory < 8 || !entries.length)
            return;
        // A corrupt pointer must not cause the image to be overwritten. GPS tags are small numbers.
        if (u16(entries[0]) > 64)
            return void (scan.mayRemain = true);
        for (const entry of entries) {
            const size = u32(entry + 4) * (typeBytes[u16(entry + 2)] ?? 0);
            if (size > 4 && size < 1024)
                tiff.fill(0, u32(entry + 8), u32(entry + 8) + size);
        }
        tiff.fill(0, directory, directory + 2 + entries.length * 12);
    };
    for (let directory = u32(4), seen = new Set(); directory >= 8 && !seen.has(directory);) {
        seen.add(directory);
        const entries = entriesOf(directory);
        for (const entry of entries)
            if (u16(entry) === tagGPS)
                empty(u32(entry + 8));
        if (scan.visited > visitedMax)
            return void (scan.mayRemain = true);
        directory = u32(directory + 2 + entries.length * 12);
    }
}
const scrubCoordinates = (bytes) => blank(bytes, latin1Of(bytes), iso6709);
/**
 * Looks for each notation anywhere in the bytes, because a JPEG file may contain a second image or a short video. Uncompressed pixels
 * can resemble ISO 6709 coordinates, so that notation is erased only in an embedded video.
 */
function scrubPhoto(bytes, scan) {
    const text = latin1Of(bytes);
    for (const { index } of text.matchAll(tiffHeader))
        scrubExif(bytes.subarray(index), scan);
    blank(bytes, text, xmpProperty);
    if (text.includes("moov"))
        scrubCoordinates(bytes.subarray(text.indexOf("moov")));
    for (const { index } of text.matchAll(/\0\0[^]{2}(?:loci|©xyz)/g)) {
        bytes.set(new TextEncoder().encode("free"), index + 4);
        bytes.fill(0, index + 8, index + viewOf(bytes).getUint32(index));
    }
}
/** Scrubs bytes that include no pixels. */
function scrubMetadata(bytes, scan) {
    scrubPhoto(bytes, scan);
    scrubCoordinates(bytes);
}
function crc32(bytes) {
    let crc = -1;
    for (const byte of bytes) {
        crc ^= byte;
        for (let bit = 0; bit < 8; bit++)
            crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0);
    }
    return ~crc;
}
/** Scrubs the metadata chunks of a PNG file and updates their checksums. */
function scrubPNG(bytes, scan) {
    const view = viewOf(bytes);
    for (let at = 8, end; at + 12 <= bytes.length; at = end + 4) {
        end = at + 8 + view.getUint32(at);
        if (end + 4 > bytes.length)
            return scrubPhoto(bytes.subarray(at), scan); // the file is truncated, or other data follows it
        const chunk = bytes.subarray(at + 4, end);
        const start = latin1Of(chunk.subarray(0, 32));
        if (encodedChunk.test(start))
            chunk.fill(0).set(new TextEncoder().encode("skIp")); // a private type that decoders ignore
        else if (/^(eXIf|iTXt|tEXt)/.test(start))
            scrubMetadata(chunk.subarray(4), scan);
        else
            continue;
        view.setUint32(end, crc32(chunk));
    }
}
/** Returns the top-level boxes of an MP4 or QuickTime file that can hold metadata. */
async function metadataBoxes(file, scan) {
    const ranges = [];
    for (let at = 0, n = 0; at + 8 <= file.size; n++) {
        const head = await bytesOf(file, at, at + 16);
        const view = viewOf(head);
        const size = view.getUint32(0) === 1 && head.length === 16 ? view.getUint32(8) * 2 ** 32 + view.getUint32(12) : view.getUint32(0) || file.size - at;
        if (size < 8 || size >= 2 ** 63 || n === boxesMax) {
            scan.mayRemain = true;
            break;
        }
        if (/moov|meta|udta|uuid|free|skip/.test(latin1Of(head.subarray(4, 8))))
            ranges.push([at, Math.min(at + size, file.size)]);
        at += size;
    }
    return ranges;
}
const whole = ({ size }) => [[0, size]];
const bothEnds = (file) => file.size <= 2 * matroskaTagBytes ? whole(file) : [[0, matroskaTagBytes], [file.size - matroskaTagBytes, file.size]];
const formats = [
    [/^.PNG/s, whole, scrubPNG],
    [/^(ÿØÿ|GIF8|FUJIFILM|II\*\0|MM\0\*|IIRO|IIU\0|RIFF.{4}WEBP|.{4}(ftyp(hei|hev|mif1|msf1|avi[fs])|JXL ))/s, whole, scrubPhoto],
    [/^.{4}(ftyp|moov|wide|mdat)/s, metadataBoxes, scrubMetadata],
    [/^.Eß£/s, bothEnds, scrubCoordinates],
];
/** Removes as much of a location as possible. */
export async function scrubLocation(file) {
    const start = latin1Of(await bytesOf(file, 0, 16));
    const [, rangesOf, scrub] = formats.find(([signature]) => signature.test(start)) ?? [];
    if (!rangesOf || !scrub)
        return { blob: file, mayRemain: /^(II\+\0|MM\0\+)/.test(start) }; // BigTIFF
    const scan = { mayRemain: false, visited: 0 };
    const parts = [];
    let kept = 0;
    for (const [from, to] of await rangesOf(file, scan)) {
        const bytes = await bytesOf(file, from, Math.min(to, from + scanBytesMax));
        scan.visited = 0;
        scrub(bytes, scan);
        scan.mayRemain ||= to - from > scanBytesMax || locationTrace.test(latin1Of(bytes));
        parts.push(file.slice(kept, from), bytes);
        kept = from + bytes.length;
    }
    return { blob: joinBlobs([...parts, file.slice(kept)], file.type), mayRemain: scan.mayRemain };
}
/** Like {@link stripLocation}, but the error has the given name, and a location that is `allowed` may remain. */
export async function checkedCopy(file, name, allowed) {
    const { blob, mayRemain } = await scrubLocation(file);
    if (!mayRemain || allowed)
        return blob;
    const advice = "to send it anyway, upload it unchanged with Files.upload, or call allowLocation() on its upload in a tray";
    const message = `${name} may contain a GPS location that cannot be removed: ${advice}`;
    throw errorOf({ code: "invalid", reason: "file_location", args: { text: name }, message });
}
/**
 * Returns a photo or video without its GPS location, and any other file unchanged. Rejects with the reason `file_location` if a location may
 * remain, such as the GPS track of an action camera.
 */
export function stripLocation(file) {
    return checkedCopy(file, nameOf(file), false);
}
