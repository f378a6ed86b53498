import "./english.js";
import assert from "node:assert/strict";
import { test } from "node:test";
import { backgroundFor } from "../static/sdk/media/canvas.js";
import { kindOf } from "../static/sdk/media/kinds.js";
import { describeFiles } from "../static/js/attachments/describe.js";
import { formatSize } from "../static/js/lib/file-size.js";
import { mosaic } from "../static/sdk/media/mosaic.js";
import { inlinePath } from "../static/sdk/media/paths.js";
import { scrubLocation } from "../static/sdk/media/strip-location.js";
import { decode, encode } from "../static/sdk/media/thumbhash.js";

const bytes = (text) => Buffer.from(text, "latin1");
const cleaned = async (text) => Buffer.from(await (await scrubLocation(new Blob([bytes(text)]))).blob.arrayBuffer()).toString("latin1");
const u32 = (n) => String.fromCharCode(n >> 24, (n >> 16) & 255, (n >> 8) & 255, n & 255);
const box = (kind, content) => u32(8 + content.length) + kind + content;

const orientation = "\x12\x01\x03\0\x01\0\0\0\x06\0\0\0";
const exif = `II*\0\x08\0\0\0\x02\0${orientation}\x25\x88\x04\0\x01\0\0\0\x26\0\0\0\0\0\0\0\x01\0\x02\0\x05\0\x01\0\0\0\x38\0\0\0\0\0\0\0SECRET52`;
const gap = " ".repeat(256);
const farExif = `II*\0\x08\x01\0\0${gap}${exif.slice(8).replace("\x26\0", "\x26\x01").replace("\x38\0", "\x38\x01")}`;
const farExifBig = `MM\0*${u32(264)}${gap}\0\x01\x88\x25\0\x04${u32(1)}${u32(282)}${u32(0)}\0\x01\0\x02\0\x05${u32(1)}${u32(300)}${u32(0)}SECRET52`;
const xmp = `<x:xmpmeta><rdf:Description exif:GPSLatitude="SECRET" hdrgm:Gamma="KEPT">
  <exif:GPSLongitude>SECRET</exif:GPSLongitude></rdf:Description></x:xmpmeta>`;
const place = "+52.5163+013.3777+034.000/";
const film = (metadata) => box("ftyp", "qt  ") + box("mdat", "KEPT") + box("moov", metadata);

const files = {
  JPEG: `\xff\xd8\xff\xe1\0\x50Exif\0\0${exif}${xmp}KEPT`,
  "JPEG with a film behind it": `\xff\xd8\xff\xdaKEPT${film(box("udta", box("\xa9xyz", place)))}`,
  "JPEG with its directory far behind": `\xff\xd8\xff\xe1\x01\x50Exif\0\0${farExif}KEPT`,
  "the same in the other byte order": `\xff\xd8\xff\xe1\x01\x50Exif\0\0${farExifBig}KEPT`,
  HEIC: box("ftyp", "heic") + box("mdat", `KEPT\0\0\0\x06Exif\0\0${exif}`),
  WebP: `RIFF\0\0\0\0WEBPKEPTEXIF\x40\0\0\0${exif}`,
  "film of Android": film(box("udta", box("\xa9xyz", "SECRET") + box("loci", "SECRET"))),
  "film of an iPhone": film(box("meta", box("keys", "com.apple.quicktime.location.ISO6709") + box("ilst", box("data", place)))),
  "film with XMP": film("") + box("uuid", xmp),
};

test("the place is overwritten, and nothing else", async () => {
  for (const [name, file] of Object.entries(files)) {
    const got = await cleaned(file);
    assert.doesNotMatch(got, /SECRET|52\.5163/, name);
    assert.equal(got.length, file.length, name);
    assert.equal(got.split("KEPT").length, file.split("KEPT").length, name);
    assert.equal(got.includes(orientation), file.includes(orientation), name);
  }
  assert.equal(await cleaned(`%PDF${exif}${place}`), `%PDF${exif}${place}`);
});

test("a file that is cut short or damaged anywhere keeps its length", async () => {
  for (const file of [files.JPEG, files["film of Android"]]) {
    for (let at = 0; at < file.length; at++) {
      for (const damaged of [file.slice(0, at), `${file.slice(0, at)}\xff${file.slice(at + 1)}`]) assert.equal((await cleaned(damaged)).length, damaged.length);
    }
  }
});

test("a crafted photo with too many directories may keep its location", async () => {
  assert.ok((await scrubLocation(new Blob([bytes(`\xff\xd8\xff${"II*\0\x08\0\0\0".repeat(16 << 10)}`)]))).mayRemain);
});

test("a ThumbHash keeps shape and colours", () => {
  const [width, height] = [32, 18];
  const data = new Uint8ClampedArray(width * height * 4).map((_, i) => ((i >> 2) % width < 16 ? [200, 40, 40, 255] : [40, 40, 200, 255])[i % 4]);
  const got = decode(encode({ data, width, height }));
  assert.deepEqual([got.width, got.height], [32, 18]);
  const [left, right] = [4, 27].map((x) => got.data.subarray(4 * (9 * 32 + x)));
  assert.ok(left[0] > 150 && left[2] < 90 && right[2] > 150 && right[0] < 90, `${left.slice(0, 3)} and ${right.slice(0, 3)}`);
});

test("an album is filled without gaps", () => {
  for (let n = 2; n <= 10; n++) {
    const { boxes } = mosaic(Array.from({ length: n }, (_, i) => [1.5, 0.1, 1, 20][i % 4]));
    assert.equal(boxes.length, n);
    assert.ok(Math.abs(boxes.reduce((area, [, , width, height]) => area + width * height, 0) - 1) < 1e-9);
  }
});

test("files in words", () => {
  const photo = { name: "a.jpg", file: "1", width: 4000, height: 3000, preview: 9 };
  const said = [[photo], [photo, photo], [{ ...photo, preview: 0 }], [photo, { name: "b" }], [{ file: "2", wave: "A", duration_ms: 11_600 }], []]
    .map(describeFiles);
  assert.deepEqual(said, ["Photo", "2 photos", "a.jpg", "2 files", "Voice note, 0:12", ""]);
  assert.deepEqual([0, 999, 1000, 999_960, 2_400_000, 4e9].map(formatSize), ["0 bytes", "999 bytes", "1 kB", "1 MB", "2.4 MB", "4 GB"]);
});

test("the media type decides how a file is displayed, whatever its sender measured", () => {
  const want = {
    "image/jpeg": "photo", "image/avif": "photo", "video/mp4": "video", "audio/webm;codecs=opus": "audio", "audio/flac": "audio",
    "image/svg+xml": "file", "image/heic": "file", "video/mp2t": "file", "application/octet-stream": "file",
  };
  for (const [type, kind] of Object.entries(want)) assert.equal(kindOf({ name: "a", file: "1", type }), kind, type);
  assert.equal(kindOf({ name: "a", url: "https://example.org/a.png", type: "image/png" }), "file");
  assert.equal(describeFiles([{ name: "song.mp3", file: "1", type: "audio/mpeg" }]), "song.mp3");
});

test("the conversation shows an original only where it is needed and small enough", () => {
  const shown = (file, still = false) => {
    globalThis.matchMedia = () => ({ matches: still });
    const path = inlinePath("tea", { name: "a", file: "1", width: 600, height: 400, size: 1e6, preview: 9, ...file });
    return path && (path.endsWith("/preview") ? "thumbnail" : "original");
  };
  assert.equal(shown({ type: "image/jpeg" }), "thumbnail");
  assert.equal(shown({ type: "image/jpeg", height: 9000 }), "original");
  assert.equal(shown({ type: "image/png", size: 1000 }), "original");
  assert.equal(shown({ type: "image/gif" }), "original");
  assert.equal(shown({ type: "image/gif" }, true), "thumbnail");
  assert.equal(shown({ type: "image/gif", size: 9e6 }), "thumbnail");
  assert.equal(shown({ type: "image/jpeg", preview: 0, size: 9e6 }), null);
  assert.equal(shown({ type: "image/png", preview: 0, width: 30_000, height: 30_000 }), null);
});

test("a white drawing does not get a white background", () => {
  const clear = [255, 255, 255, 0];
  assert.equal(backgroundFor(Uint8ClampedArray.of(...clear, 0, 0, 0, 255)), "#fff");
  assert.notEqual(backgroundFor(Uint8ClampedArray.of(...clear, 255, 255, 255, 255)), "#fff");
});
