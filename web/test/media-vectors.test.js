// The Go package client/preview runs the same vectors.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { photoScale, previewScale } from "../static/sdk/media/scale.js";
import { scrubLocation, stripLocation } from "../static/sdk/media/strip-location.js";

/** @param {string} name */
const testdata = (name) => readFileSync(new URL(`../../client/testdata/${name}`, import.meta.url));

test("the location is removed as in the Go SDK", async () => {
  for (const { file, outcome, sha256 } of JSON.parse(testdata("location.json").toString())) {
    const source = new File([testdata(`location/${file}`)], file);
    const { blob: stripped, mayRemain } = await scrubLocation(source);
    assert.equal(mayRemain, outcome === "may remain", file);
    if (mayRemain) await assert.rejects(stripLocation(source), { code: "invalid", reason: "file_location", args: { text: file } });
    else await stripLocation(source);
    assert.equal(createHash("sha256").update(Buffer.from(await stripped.arrayBuffer())).digest("hex"), sha256, file);
  }
});

test("images are scaled as in the Go SDK", () => {
  for (const { size, photo, preview } of JSON.parse(testdata("scaling.json").toString())) {
    const scaled = (scale) => size.map((side) => Math.round(side * scale({ width: size[0], height: size[1] })) || 1);
    assert.deepEqual([scaled(photoScale), scaled(previewScale)], [photo, preview], String(size));
  }
});
