import assert from "node:assert/strict";
import { createHash, randomUUID } from "node:crypto";
import { createServer, request } from "node:http";
import { test } from "node:test";
import { Files, structureOf } from "../dist/index.js";
import { Sha256 } from "../dist/sha256.js";
import { client, fresh, tokenOf, urls } from "./nodes.js";

const bytesOf = (size) => new Uint8Array(createHash("shake256", { outputLength: size }).update("tea").digest());
const hashOf = (bytes) => createHash("sha256").update(bytes).digest("hex");
const filesOf = (user, nodes = urls) => new Files(nodes, { token: () => tokenOf(user) });

async function room(t) {
  const [ann, conv] = [fresh("ann"), fresh("files")];
  const chat = client(t, ann);
  await chat.create({ conv, kind: "group" });
  const post = async (uploaded) => {
    await chat.send({ conv, text: "", attachments: [{ ...uploaded, name: "pot.bin" }] });
    return structureOf((await chat.history(conv)).entries.at(-1)).attachments[0];
  };
  return { ann, conv, post };
}

/** A proxy before the first node. `meddle` may answer a request itself, or return a function that gets the node's response. */
async function proxy(t, meddle) {
  const server = createServer((req, res) => {
    const relay = meddle(req, res) ?? ((answer) => answer.pipe(res));
    if (res.headersSent) return;
    const forward = request(urls[0] + req.url, { method: req.method, headers: req.headers }, (answer) => {
      res.writeHead(answer.statusCode, answer.headers);
      relay(answer);
    });
    req.pipe(forward.on("error", () => res.destroy()));
  });
  await new Promise((done) => server.listen(0, "127.0.0.1", done));
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${server.address().port}`;
}

test("the hash of parts is that of the whole", () => {
  const bytes = bytesOf(1000);
  for (const step of [1, 55, 56, 64, 65, 999]) {
    const hash = new Sha256();
    for (let at = 0; at < bytes.length; at += step) hash.update(bytes.subarray(at, at + step));
    assert.equal(Buffer.from(hash.sum()).toString("hex"), hashOf(bytes));
  }
});

test("an upload goes on at another node when its own fails, and another program finishes it", async (t) => {
  const { ann, conv, post } = await room(t);
  const bytes = bytesOf(9 << 20);
  const [file, stop] = [randomUUID(), new AbortController()];
  const dying = await proxy(t, (req, res) => void (req.method === "PATCH" && res.writeHead(502).destroy()));
  const progress = ({ sent }) => sent > 8 << 20 && stop.abort(); // more than one body, so one has been acknowledged
  await assert.rejects(filesOf(ann, [dying, urls[1]]).upload(conv, new Blob([bytes]), { file, progress, signal: stop.signal }), { code: "canceled" });

  const offsets = [];
  const resumed = { file, progress: ({ sent, waiting }) => waiting || offsets.push(sent) };
  const uploaded = await filesOf(ann, urls[2]).upload(conv, new Blob([bytes]), resumed);
  assert.notEqual(offsets[0], 0, "it began anew");
  const attachment = await post(uploaded);
  assert.equal(attachment.sha256, hashOf(bytes));
});

test("bodies shrink behind a proxy with the limit of nginx, and a broken download resumes", async (t) => {
  const { ann, conv, post } = await room(t);
  const bytes = bytesOf(2 << 20);
  const ranges = [];
  let cut; // ends the first download, once a part of it has arrived
  const address = await proxy(t, (req, res) => {
    // client_max_body_size is 1m by default: https://nginx.org/en/docs/http/ngx_http_core_module.html
    if (req.headers["content-length"] > 1 << 20) return void res.writeHead(413).end("<h1>413 Request Entity Too Large</h1>");
    if (req.method !== "GET" || ranges.push(req.headers.range) > 1) return undefined;
    cut = () => res.destroy();
    return (answer) => answer.once("data", (chunk) => answer.pause() && res.write(chunk));
  });
  const files = filesOf(ann, address);
  const attachment = await post(await files.upload(conv, new Blob([bytes])));
  const got = await files.download(conv, attachment, { progress: () => cut() });
  assert.equal(hashOf(Buffer.from(await got.arrayBuffer())), hashOf(bytes));
  assert.match(ranges.at(-1), /^bytes=[1-9]\d*-$/);
});

test("what cannot work ends with a code", async (t) => {
  const { ann, conv, post } = await room(t);
  const files = filesOf(ann);
  const uploaded = await files.upload(conv, new Blob(["tea"]));
  await assert.rejects(files.upload(conv, new Blob(["pot"]), { file: uploaded.file }), { code: "conflict" });
  const attachment = await post(uploaded);
  assert.equal(await (await fetch(await files.link(conv, attachment))).text(), "tea");
  await assert.rejects(files.download(conv, { ...attachment, sha256: hashOf("pot") }), { code: "corrupt" });
  await assert.rejects(filesOf(fresh("eve")).download(conv, attachment), { code: "not_found" });
  await assert.rejects(filesOf(fresh("eve")).upload(conv, new Blob(["tea"])), { code: "not_found" });
  assert.equal((await post(await files.upload(conv, new Blob([])))).sha256, hashOf(""));
});
