// The SDK without the web APIs that React Native lacks, and against servers that stall. examples/expo tests it with React Native itself.
import assert from "node:assert/strict";
import { createHash, randomBytes, randomFillSync } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { test } from "node:test";
import { baseURL } from "../dist/address.js";
import { blobOf, Files, newID, Nodes, setRandomSource } from "../dist/index.js";
import { downloadSealed, Sealed, uploadSealed } from "../dist/sealed/index.js";
import { client, fresh, tokenOf, urls } from "./nodes.js";

/** Replaces a property until the test ends. */
function replace(t, owner, name, value) {
  const real = Object.getOwnPropertyDescriptor(owner, name);
  Object.defineProperty(owner, name, { value, configurable: true });
  t.after(() => (real ? Object.defineProperty(owner, name, real) : delete owner[name]));
}

/** Starts an HTTP server, and returns it with its URL. */
async function serve(t, handler) {
  const server = createServer(handler).listen(0, "127.0.0.1");
  await once(server, "listening");
  t.after(() => server.close().closeAllConnections());
  return { server, url: `http://127.0.0.1:${server.address().port}` };
}

test("without crypto, IDs need a random source and encryption is refused", async (t) => {
  replace(t, globalThis, "crypto", undefined);
  assert.throws(newID, { code: "invalid", message: /setRandomSource/ });
  setRandomSource(randomFillSync);
  assert.notEqual(newID().slice(-12), newID().slice(-12));

  const files = new Files(urls, { token: "unused" });
  const refusal = { code: "unsupported_version", message: /WebCrypto/ };
  await assert.rejects(Sealed.open(client(t, fresh("ann")), {}), refusal);
  await assert.rejects(uploadSealed(files, "tea", new Blob(["tea"])), refusal);
  await assert.rejects(downloadSealed(files, "tea", {}), refusal);
});

test("messages and files work without the APIs that React Native lacks", async (t) => {
  const { arrayBuffer } = Blob.prototype;
  class FileReader {
    async readAsArrayBuffer(blob) {
      this.result = await arrayBuffer.call(blob);
      this.onload();
    }
  }
  replace(t, globalThis, "FileReader", FileReader);
  replace(t, globalThis, "crypto", undefined);
  replace(t, AbortSignal, "timeout", undefined);
  replace(t, AbortSignal.prototype, "throwIfAborted", undefined);
  replace(t, Blob.prototype, "arrayBuffer", undefined);
  replace(t, Response.prototype, "body", undefined);
  setRandomSource(randomFillSync);

  const [ann, conv] = [fresh("ann"), fresh("phone")];
  const [chat, files] = [client(t, ann), new Files(urls, { token: () => tokenOf(ann) })];
  await chat.create({ conv, kind: "group" });
  assert.equal((await new Nodes(urls).http("GET", "/v1/me", { token: await tokenOf(ann) })).user, ann);
  for (const [size, steps] of [[0, []], [5, [5]], [1 << 20, [1 << 19, 1 << 20]]]) {
    const bytes = randomBytes(size);
    const uploaded = await files.upload(conv, new Blob([bytes]));
    await chat.send({ conv, text: "", attachments: [{ ...uploaded, name: "pot.bin" }] });
    const reported = [];
    const blob = await files.download(conv, { file: uploaded.file }, { progress: ({ sent }) => reported.push(sent) });
    assert.ok(bytes.equals(Buffer.from(await arrayBuffer.call(blob))));
    assert.deepEqual(reported, steps);
  }
});

test("addresses work with a read-only URL class", (t) => {
  class ReadOnlyURL extends URL {
    get protocol() {
      return super.protocol;
    }
  }
  replace(t, globalThis, "URL", ReadOnlyURL);
  assert.deepEqual(["wss://example.org/chat/", "ws1:7400"].map(baseURL), ["https://example.org/chat", "https://ws1:7400"]);
  assert.throws(() => baseURL("ftp://example.org"), { code: "invalid" });
});

test("a URI is read, and a missing file is a permanent error", async () => {
  const blob = await blobOf({ uri: "data:,tea", type: "image/png" });
  assert.deepEqual([await blob.text(), blob.type], ["tea", "image/png"]);
  assert.equal(await blobOf(blob), blob);
  await assert.rejects(blobOf({ uri: "file:///missing/pot.jpg", name: "pot.jpg" }), { code: "invalid", message: /pot\.jpg/ });
});

test("a data URI is uploaded although no Blob can be created from bytes", async (t) => {
  const [ann, conv] = [fresh("ann"), fresh("phone")];
  await client(t, ann).create({ conv, kind: "group" });
  class TextBlob extends Blob {
    constructor() {
      super();
      throw new Error("creating blobs from bytes is not supported");
    }
  }
  replace(t, globalThis, "Blob", TextBlob);
  const { sha256 } = await new Files(urls, { token: () => tokenOf(ann) }).upload(conv, await blobOf({ uri: "data:;base64,AP+A" }));
  assert.equal(sha256, createHash("sha256").update(Buffer.from([0, 255, 128])).digest("hex"));
});

test("a plain URL is never replaced by discovered nodes", async (t) => {
  const paths = [];
  const { url } = await serve(t, (req, res) => {
    paths.push(req.url);
    res.end(JSON.stringify({ url: "/file", frontends: [{ url: urls[0] }] }));
  });
  const files = new Files(url, { token: "unused" });
  for (const file of ["a", "b"]) await files.link("tea", { file });
  const [kept, discovering] = [new Nodes(url, { discover: false }), new Nodes(url)];
  await Promise.all([kept.discover(), discovering.discover()]);
  assert.deepEqual([kept.all, discovering.all], [[url], [url, urls[0]]]);
  assert.deepEqual(paths, ["/v1/files/tea/a/link", "/v1/files/tea/b/link", "/v1/frontends"]);
});

test("a response that stalls times out, unless the caller limits it with a signal", async (t) => {
  const { server, url } = await serve(t, (_, res) => res.write("{"));
  const stop = new AbortController();
  const nodes = new Nodes(url, { discover: false });
  await assert.rejects(nodes.http("GET", "/v1/me", { signal: stop.signal, timeout: 50 }), { code: "unavailable" });
  const response = await new Files(url, { token: "unused" }).request("GET", "/v1/profile/picture");
  const reader = response.body.getReader();
  await reader.read();

  t.mock.timers.enable({ apis: ["setTimeout"] });
  const waits = Promise.all([
    assert.rejects(reader.read(), { code: "timeout" }),
    assert.rejects(new Files(url, { token: () => new Promise(() => {}) }).link("tea", { file: "a" }), { code: "timeout" }),
    assert.rejects(nodes.http("GET", "/v1/me"), { code: "unavailable" }),
  ]);
  const longPoll = assert.rejects(nodes.http("GET", "/v1/feed?wait=60s", { signal: stop.signal }), { code: "canceled" });
  await once(server, "request");
  t.mock.timers.tick(45_000);
  await waits;
  stop.abort();
  await longPoll;
});
