// The backend of a marketplace in which a buyer chats with the seller of a listing. See README.md for how to run it.
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { buffer } from "node:stream/consumers";
import { Backend, ChatError, verifyWebhook } from "@chatnode/client/backend";
import { build } from "esbuild";
import { trackInquiries } from "./inquiries.js";

const { CHATNODE_URL = "http://127.0.0.1:7400", CHATNODE_AUTH_SECRET, BEFORE_SEND_SECRET, STATE_FILE = "state.json", PORT = "3000" } = process.env;
if (!CHATNODE_AUTH_SECRET || !BEFORE_SEND_SECRET) throw new Error("Set CHATNODE_AUTH_SECRET and BEFORE_SEND_SECRET as README.md describes.");

// A real marketplace has these in its database.
const listing = { id: 17, title: "Cast iron teapot", price: "€45", seller: "sam" };
const users = new Map([["ann", "Ann"], ["bob", "Bob"], ["sam", "Sam"]]);

const backend = new Backend(CHATNODE_URL, { secret: CHATNODE_AUTH_SECRET });
for (const [user, name] of users) await backend.users.setProfile(user, { name });
const inquiries = await trackInquiries(backend, STATE_FILE, `listing-${listing.id}-`);

/**
 * Returns the signed-in user. This stand-in believes the URL, so replace it with your application's own session check.
 * @param {URL} url
 */
function signedIn(url) {
  const user = url.searchParams.get("as") ?? "";
  if (!users.has(user)) throw new ChatError("unauthenticated", "Sign in first.");
  return user;
}

/**
 * Returns the conversation between a buyer and the seller, and creates it if necessary. Users cannot create conversations themselves.
 * @param {string} user
 * @param {string} buyer
 */
async function openConversation(user, buyer) {
  if (!users.has(buyer) || buyer === listing.seller || ![buyer, listing.seller].includes(user)) throw new ChatError("forbidden", "This is not your chat.");
  const conv = `listing-${listing.id}-${buyer}`;
  const members = [buyer, listing.seller].map((member) => ({ user: member, role: "writer" }));
  try {
    await backend.conversations.create({ conv, kind: "group", title: listing.title, members, data: { listing } });
  } catch (error) {
    if (error.code !== "exists") throw error;
  }
  return { server: CHATNODE_URL, user, conv };
}

/**
 * The before-send webhook. chatnode calls it for every message and every edit, and stores only what it allows.
 * @param {import("node:http").IncomingMessage} request
 */
async function beforeSend(request) {
  const { text = "" } = await verifyWebhook(await buffer(request), request.headers, BEFORE_SEND_SECRET);
  const hasPhoneNumber = /(\d[\s()./-]{0,2}){9}/.test(text);
  return hasPhoneNumber ? { allow: false, reason: "Please do not share phone numbers. Keep the conversation here." } : { allow: true };
}

/** @type {Record<string, (url: URL, request: import("node:http").IncomingMessage) => unknown>} */
const routes = {
  // The token allows reading and writing in the user's conversations, and nothing else.
  "POST /api/token": async (url) => ({ token: await backend.token(signedIn(url), { can: ["read", "send"], confined: true, ttl: 600 }) }),
  "POST /api/conversation": (url) => openConversation(signedIn(url), url.searchParams.get("buyer") ?? signedIn(url)),
  "GET /api/inquiries": () => inquiries(),
  "POST /webhooks/before-send": (_, request) => beforeSend(request),
};

// A real application has a build step for this.
const entryPoints = [`${import.meta.dirname}/public/chat.jsx`];
const { outputFiles } = await build({ entryPoints, bundle: true, minify: true, jsx: "automatic", format: "esm", outdir: "/", write: false });
const files = {
  "/": { type: "text/html; charset=utf-8", content: await readFile(new URL("public/index.html", import.meta.url)) },
  "/chat.js": { type: "text/javascript", content: outputFiles[0].text },
  "/chat.css": { type: "text/css", content: outputFiles[1].text },
};

createServer(async (request, response) => {
  try {
    const url = new URL(request.url, "http://localhost");
    const route = routes[`${request.method} ${url.pathname}`];
    if (!route && !files[url.pathname]) throw new ChatError("not_found", "There is no such page.");
    const { type, content } = route ? { type: "application/json", content: JSON.stringify(await route(url, request)) } : files[url.pathname];
    response.writeHead(200, { "Content-Type": type }).end(content);
  } catch (error) {
    const status = { unauthenticated: 401, forbidden: 403, not_found: 404 }[error.code] ?? 500;
    if (status === 500) console.error(error);
    response.writeHead(status, { "Content-Type": "text/plain; charset=utf-8" }).end(status === 500 ? "Something went wrong." : error.message);
  }
}).listen(Number(PORT), "127.0.0.1", () => console.log(`Open http://127.0.0.1:${PORT}/?as=ann`));
