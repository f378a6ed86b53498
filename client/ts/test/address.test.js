import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { test } from "node:test";
import { baseURL } from "../dist/address.js";
import { Nodes } from "../dist/index.js";

test("an address without a scheme means HTTPS, except on loopback", () => {
  const vectors = JSON.parse(readFileSync(new URL("../../testdata/addresses.json", import.meta.url), "utf8"));
  for (const { address, base } of vectors) assert.equal(baseURL(address), base);
});

test("the error for a server without TLS says what to write", async (t) => {
  const server = createServer().listen(0, "127.0.0.1");
  t.after(() => server.close());
  await once(server, "listening");
  const host = `127.0.0.1:${server.address().port}`;
  await assert.rejects(new Nodes(`https://${host}`).http("GET", "/v1/me"), { message: new RegExp(`write http://${host}`) });
});
