// Trays, and the messages that they put into the outbox.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { syncDrafts } from "../dist/compose/draft-sync.js";
import { draftOf } from "../dist/compose/drafts.js";
import { attachmentsOf, ChatError, directID, downloadAttachment, filesOf, newID, privateID, signOut, timelineOf, trayOf, traysOf } from "../dist/index.js";
import { deleteUserData } from "../dist/state/unsent-files.js";
import { group, offline, shows, started, WatchedStorage } from "./stores.js";

const testdata = (name) => readFileSync(new URL(`../../testdata/${name}`, import.meta.url));
const allVectors = JSON.parse(testdata("location.json").toString());
const vectors = allVectors.filter(({ outcome }) => outcome !== "may remain");
const photo = vectors.find(({ file, sha256 }) => file.endsWith(".jpg") && createHash("sha256").update(testdata(`location/${file}`)).digest("hex") !== sha256);
const photoFile = () => new File([testdata(`location/${photo.file}`)], "garden.jpg", { type: "image/jpeg" });

const inTray = (t, tray, ready) => shows(t, { subscribe: (listener) => tray.listen(listener), getSnapshot: () => tray.uploads }, ready);
const received = async (t, chat, conv, count) => (await shows(t, timelineOf(chat, conv), ({ messages }) => messages.length === count)).messages;

test("a photo that is attached offline survives two restarts, and is sent without its location", async (t) => {
  const { owner, user, conv } = await group(t);
  const storage = new WatchedStorage();
  const first = offline(t, user, { storage });
  trayOf(first, conv).add([photoFile()]);
  await storage.until("user/", (rows) => rows.includes("batch/") && rows.includes("chosen/"));
  first.close();

  const second = offline(t, user, { storage });
  traysOf(second).load();
  await inTray(t, trayOf(second, conv), ([upload]) => upload?.state === "waiting");
  trayOf(second, conv).send({ conv, text: "photo" });
  second.send({ conv, text: "after" }).catch(() => {});
  await storage.until("outbox/", (rows) => rows.includes("after"));
  second.close();

  started(t, user, { storage });
  const messages = await received(t, owner, conv, 2);
  assert.deepEqual([messages[0].attachments[0].sha256, messages[1].text], [photo.sha256, "after"]);
  await storage.until("", (rows) => !/(batch|chosen|outbox)\//.test(rows));
});

test("locations are removed where no Blob can be created from bytes", async (t) => {
  const { owner, user, conv } = await group(t);
  const chat = started(t, user);
  await chat.ready();
  const real = Object.getOwnPropertyDescriptor(globalThis, "Blob");
  class NativeBlob extends Blob {
    constructor(parts, options) {
      super(parts, options);
      if (parts.some((part) => ArrayBuffer.isView(part))) throw new Error("creating blobs from bytes is not supported");
    }
  }
  Object.defineProperty(globalThis, "Blob", { value: NativeBlob, configurable: true });
  t.after(() => Object.defineProperty(globalThis, "Blob", real));
  const files = vectors.map(({ file }) => ({ uri: `data:;base64,${testdata(`location/${file}`).toString("base64")}`, name: file, width: 3, height: 4 }));
  await chat.send({ conv, text: "", files: files.slice(0, 10) });
  trayOf(chat, conv).add(files.slice(10));
  trayOf(chat, conv).send({ conv, text: "" });
  const attachments = (await received(t, owner, conv, Math.ceil(files.length / 10))).flatMap((message) => message.attachments);
  assert.deepEqual(attachments.map(({ sha256, width }) => [sha256, width]), vectors.map(({ sha256 }) => [sha256, 3]));
});

test("a file whose location may remain is sent only if that is allowed, and its message keeps its text", async (t) => {
  const { owner, user, conv } = await group(t);
  const chat = started(t, user);
  const track = allVectors.find(({ file }) => file === "gps-track.mp4");
  const files = [new File([testdata(`location/${track.file}`)], "ride.mp4", { type: "video/mp4" })];
  await assert.rejects(chat.send({ conv, text: "plain", files }), { reason: "file_location", message: /^ride\.mp4 .*Files\.upload/ });

  const tray = trayOf(chat, conv);
  tray.add(files);
  tray.send({ conv, text: "Our ride" }); // before the file has been examined
  const failed = ({ pending }) => pending.find(({ text, state }) => text === "Our ride" && state === "failed");
  const { id } = failed(await shows(t, timelineOf(chat, conv), failed));
  chat.retry(id);
  const again = await shows(t, timelineOf(chat, conv), (state) => failed(state) && failed(state).id !== id);
  assert.equal(draftOf(chat, conv).text, "");
  chat.discard(failed(again).id);
  await shows(t, { subscribe: (listener) => draftOf(chat, conv).listen(listener), getSnapshot: () => draftOf(chat, conv).text }, (text) => text === "Our ride");

  tray.add(files);
  const [upload] = await inTray(t, tray, ([first]) => first?.state === "refused");
  assert.deepEqual([upload.error.reason, upload.sent, tray.attachments], ["file_location", 0, []]);
  upload.allowLocation();
  tray.send({ conv, text: "allowed" });
  const [{ text, attachments }] = await received(t, owner, conv, 1);
  assert.deepEqual([text, attachments[0].sha256], ["allowed", track.sha256]);
});

test("a background message with a refused file delays nothing, and keeps its text through a restart", async (t) => {
  const { owner, user, conv } = await group(t);
  const storage = new WatchedStorage();
  const first = started(t, user, { storage });
  trayOf(first, conv).add([{ uri: "file:///missing/prices.pdf" }]);
  trayOf(first, conv).send({ conv, text: "The new prices" }, { background: true });
  await first.send({ conv, text: "later" });
  first.close();

  const chat = started(t, user, { storage });
  const uploadOf = ({ pending }) => pending.flatMap((message) => attachmentsOf(chat, message))[0]?.upload;
  uploadOf(await shows(t, timelineOf(chat, conv), (state) => uploadOf(state)?.state === "refused")).remove();
  await storage.until("uploads/", (rows) => rows === "[]");
  assert.equal(draftOf(chat, conv).text, "The new prices");
  assert.equal((await received(t, owner, conv, 1))[0].text, "later");
});

test("a message fails with its upload, and a retry sends it", async (t) => {
  const { owner, user, conv } = await group(t);
  await owner.members(conv, [{ user, role: "reader" }]);
  const chat = started(t, user);
  trayOf(chat, conv).add([photoFile()]);
  trayOf(chat, conv).send({ conv, text: "" });
  const { pending } = await shows(t, timelineOf(chat, conv), (state) => state.pending[0]?.state === "failed");
  await owner.members(conv, [{ user, role: "writer" }]);
  chat.retry(pending[0].id);
  chat.stop(); // as when a phone's app goes to the background
  chat.start();
  assert.equal((await received(t, owner, conv, 1))[0].attachments[0].sha256, photo.sha256);
});

test("a file that was uploaded before a restore from a backup is uploaded again", async (t) => {
  const { owner, user, conv } = await group(t);
  const chat = started(t, user);
  const tray = trayOf(chat, conv);
  tray.add([new File(["tea"], "a.txt")]);
  const [upload] = await inTray(t, tray, ([{ state }]) => state === "done");
  assert.equal(upload.record.cluster, chat.cluster);
  upload.record = { ...upload.record, cluster: "old", attachment: { ...upload.attachment, file: newID() } };
  tray.send({ conv, text: "" }, { background: true });
  const [message] = await received(t, owner, conv, 1);
  assert.equal(await (await downloadAttachment(owner, conv, message.attachments[0])).text(), "tea");
});

test("the files of a thread that a restore has lost move to its conversation", async (t) => {
  const { user, conv } = await group(t);
  const storage = new WatchedStorage();
  await storage.set(`user/${user}/drafts-cluster`, { cluster: "old", time: Date.now() });
  const chat = started(t, user, { storage });
  trayOf(chat, conv, 99).add([new File(["tea"], "a.txt")]);
  syncDrafts(chat);
  await inTray(t, trayOf(chat, conv), (uploads) => uploads.length === 1);
  assert.deepEqual(trayOf(chat, conv, 99).uploads, []);
});

test("a retry after a timeout keeps what was uploaded", async (t) => {
  const { owner, user, conv } = await group(t);
  const chat = started(t, user);
  const abandon = t.mock.method(filesOf(chat), "abandon");
  t.mock.method(filesOf(chat), "upload", () => Promise.reject(new ChatError("timeout", "no progress")), { times: 1 });
  await assert.rejects(chat.send({ conv, text: "", files: [photoFile()] }), { code: "timeout" });
  chat.retry(chat.outbox()[0].id);
  await received(t, owner, conv, 1);
  assert.equal(abandon.mock.callCount(), 0);
});

test("deleting a user's data includes messages that wait for files, and spares other users", async () => {
  const storage = new WatchedStorage();
  for (const form of ["", "files/", "uploads/"]) for (const user of ["ann", "bob"]) await storage.set(`${form}outbox/${user}`, { user });
  await deleteUserData(storage, "ann");
  assert.deepEqual((await storage.list("")).map(([, { user }]) => user), ["bob", "bob", "bob"]);
});

test("many files become replies in the same cluster, of which only the first notifies everyone", async (t) => {
  const storage = new WatchedStorage();
  const chat = Object.assign(offline(t, "ann", { storage }), { cluster: "old" });
  const tray = trayOf(chat, "tea");
  tray.add(Array.from({ length: 21 }, () => new Blob(["x"])));
  assert.throws(() => tray.send({ conv: "tea", text: "x".repeat(100_000) }), { code: "too_large" });
  tray.send({ conv: "tea", text: "@all https://example.org", everyone: "all", preview: "https://example.org", target: 7 }, { background: true });
  await storage.until("uploads/", (rows) => JSON.parse(rows).length === 3);
  const stored = (await storage.list("uploads/")).map(([, { message: m }]) => [m.uploads.length, m.target, m.cluster, m.everyone, m.preview].join());
  assert.deepEqual(stored, ["10,7,old,all,https://example.org", "10,7,old,,", "1,7,old,,"]);
});

test("the messages and trays that the web client of 0.6.0 stored are taken over", async (t) => {
  const { owner, user } = await group(t);
  const conv = directID(user, owner.user);
  const storage = new WatchedStorage();
  const get = storage.get.bind(storage);
  storage.get = async (key) => (key.startsWith(`user/${user}/chosen/`) ? new File(["tea"], "a.txt") : get(key));
  for (const message of [{ text: "waited", mentions: [], attachments: [], time: Date.now() }, null]) {
    const [id, pieces] = [newID(), [{ key: newID(), name: "a.txt", size: 3, attachment: { file: newID(), name: "a.txt", size: 3 }, doneAt: 0 }]];
    await storage.set(`user/${user}/batch/${id}`, { id, conv, draft: `draft/${conv}`, full: false, message, pieces });
  }
  const chat = started(t, user, { storage });
  traysOf(chat).load();
  const [message] = await received(t, chat, conv, 1);
  assert.deepEqual([message.text, await (await downloadAttachment(owner, conv, message.attachments[0])).text()], ["waited", "tea"]);
  await inTray(t, trayOf(chat, conv), ([upload]) => upload?.state === "done");
  await storage.until(`user/${user}/batch/`, (rows) => JSON.parse(rows).length === 1);
});

test("a tray is hidden from other users, deleted by signing out, and not stored if it is encrypted", async (t) => {
  const storage = new WatchedStorage();
  const chat = offline(t, "ann", { storage });
  trayOf(chat, privateID("ann", "bob")).add([new File(["x"], "secret.txt")]);
  trayOf(chat, "tea").add([photoFile()]);
  await storage.until("user/ann/chosen/", (rows) => rows.includes("garden"));
  assert.doesNotMatch(await storage.dump(), /secret/);
  const other = offline(t, "bob", { storage, cache: false });
  traysOf(other).load();
  await signOut(chat);
  assert.deepEqual([await storage.dump(), trayOf(other, "tea").uploads], ["[]", []]);
});

test("files are sent although the storage fails", async (t) => {
  const { owner, user, conv } = await group(t);
  const fail = () => Promise.reject(new Error("quota exceeded"));
  const chat = started(t, user, { storage: { get: fail, set: fail, delete: fail, list: fail, clear: fail } });
  traysOf(chat).load();
  trayOf(chat, conv).add([photoFile(), new File([], "empty\u202e/.txt")]);
  trayOf(chat, conv).send({ conv, text: "" });
  assert.deepEqual((await received(t, owner, conv, 1))[0].attachments.map(({ name }) => name), ["garden.jpg", "empty.txt"]);
});
