// Runs compiled examples against a development node. Global variables supply what they leave to the reader.
import assert from "node:assert/strict";
import { connect, timelineOf } from "@chatnode/client";
import { Backend } from "@chatnode/client/backend";
import { createElement } from "react";
import { renderToString } from "react-dom/server";
import { checkVisitors } from "./visitors.js";

const example = (name) => import(`./out/docs-guides-${name}.js`);
const backend = new Backend(process.env.NODE, { secret: process.env.CHATNODE_AUTH_SECRET });
const chat = connect(process.env.NODE, { token: process.env.TOKEN });
Object.assign(globalThis, { backend, chat, tokens: ["One ", "two"], fetchTokenFromYourServer: () => backend.token("ann", { can: ["read", "send"] }) });

const bound = connect(process.env.NODE, { token: await backend.token("ann", { device: "phone" }) });
await bound.ready();
assert.equal(bound.device, "phone");

// The node calls the endpoint from the guide to the before-send webhook.
await assert.rejects(chat.send({ conv: "welcome", text: "Call me at 555-0100" }), /No phone numbers, please/);
await chat.send({ conv: "welcome", text: "darn kettle" });

// React throws here if the component has no getServerSnapshot.
const { Messages } = await example("timeline-2");
const page = () => renderToString(createElement(Messages, { chat, conv: "welcome" }));
assert.equal(page(), "");
const timeline = timelineOf(chat, "welcome");
await new Promise((resolve) => timeline.subscribe(() => timeline.getSnapshot().status === "live" && resolve()));
assert.match(page(), /<p>\*{4} kettle<\/p>/);

// The tutorial's message reaches the page and the change stream.
await backend.changes.enable();
globalThis.savedCursor = (await backend.changes.read()).cursor;
const receivedBy = (callback) =>
  new Promise((resolve) => {
    globalThis[callback] = (value) => JSON.stringify(value).includes("Is the teapot still available?") && resolve();
  });
const received = Promise.all([receivedBy("render"), receivedBy("processAndSave")]);
for (const name of ["add-chat-1", "add-chat-2", "add-chat-3"]) await example(name);
await Promise.race([received, example("add-chat-5")]); // this example never returns
await checkVisitors(await example("support-desk-1"), backend);

const confined = connect(process.env.NODE, { token: await backend.token("ann", { can: ["read", "send"], confined: true }) });
await confined.http("PATCH", "/v1/feed/d~ann~sam", { blocked: true });
const blocked = connect(process.env.NODE, { token: await backend.token("sam") });
await assert.rejects(blocked.send({ conv: "listing-17-ann", text: "Are you still there?" }), { reason: "blocked" });
assert.deepEqual((await backend.users.conversations("ann", { filter: { data: { listing: { id: 17 } } } })).rows.map(({ conv }) => conv), ["listing-17-ann"]);

await backend.conversations.create({ conv: "help", kind: "group", members: [{ user: "ann", role: "writer" }] });
for (const name of ["server-side-client-1", "server-side-client-2", "streamed-messages-1"]) await example(name);
console.log("All examples ran.");
