import "./english.js";
import assert from "node:assert/strict";
import { test } from "node:test";
import { arrange, liftUnread } from "../static/js/list/sections.js";
import { sidebarSettings } from "../static/js/list/sidebar-settings.js";

/** Returns the model of a device whose requests go to `server`. */
function device(server) {
  const http = async (method, _, body) => {
    if (method === "GET") return { settings: { sidebar: structuredClone(server.value) } };
    server.value = structuredClone(body);
  };
  return {
    sidebar: { values: {}, pending: {} }, rooms: new Map(), client: { state: { phase: "online" }, now: Date.now }, session: { http },
    storage: { set: async () => {} }, changed() {}, title: (room) => room.id,
  };
}

const channel = (id, row = {}) => ({ id, row: { kind: "channel", ...row } });
const outline = (sections) => sections.map(({ name, rows }) => `${name}: ${rows.map(({ id }) => id).join(" ")}`).join(" | ");

test("simultaneous changes on two devices are both kept", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const server = {};
  const [laptop, phone] = [device(server), device(server)];
  await Promise.all([sidebarSettings(laptop).change({ "name/1": "Work", "in/a": "1" }), sidebarSettings(phone).change({ "name/2": "Home" })]);
  assert.deepEqual(server.value, { layout: "sidebar", "name/2": "Home" }, "the second write replaces the first");
  for (const model of [laptop, phone]) await sidebarSettings(model).sync();
  for (const values of [server.value, laptop.sidebar.values, phone.sidebar.values]) {
    assert.deepEqual(values, { layout: "sidebar", "name/1": "Work", "in/a": "1", "name/2": "Home" });
  }

  await Promise.all([sidebarSettings(laptop).change({ "name/1": "Office" }), sidebarSettings(phone).change({ "name/1": "Job" })]);
  for (const model of [laptop, phone]) await sidebarSettings(model).sync();
  assert.deepEqual([laptop.sidebar.values["name/1"], phone.sidebar.values["name/1"]], ["Job", "Job"]);
});

test("an offline change is merged with later ones, and forgets what no longer exists", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const server = { value: { "name/1": "Work", "name/2": "Home", "in/left": "2" } };
  const model = device(server);
  await sidebarSettings(model).sync();
  model.client.state.phase = "offline";
  await sidebarSettings(model).change({ "in/a": "1", "in/b": "2" });
  assert.equal(model.sidebar.values["in/a"], "1");
  server.value = { layout: "sidebar", "name/2": "Home", "in/left": "2" };
  model.rooms.set("left", channel("left", { role: "none" }));
  model.client.state.phase = "online";
  await sidebarSettings(model).sync();
  assert.deepEqual(server.value, { layout: "sidebar", "name/2": "Home", "in/b": "2" });
});

test("a change beyond the size limit is undone and explained", async () => {
  const server = { value: { "name/1": "x".repeat(16_360) } };
  const model = device(server);
  await sidebarSettings(model).change({ "in/one-too-many": "1" });
  assert.deepEqual(Object.keys(model.sidebar.values), ["layout", "name/1"]);
  assert.match(sidebarSettings(model).failure, /full/);
});

test("sections ignore the order of activity, and a collapsed one shows mentions", () => {
  const model = device({});
  const rooms = [channel("c10", { unread: 1 }), channel("b", { unread: 1, mentioned: true }), channel("c9"), channel("f", { pinned: true }), channel("w")];
  model.sidebar.values = { "name/1": "Work", "in/w": "1", "in/f": "1", "in/b": "deleted", order: "not a list" };
  for (const order of [rooms, rooms.toReversed()]) {
    assert.equal(outline(arrange(model, order, null)), "Favorites: f | Work: w | Channels: b c9 c10 | Direct messages: ");
  }
  Object.assign(model.sidebar.values, { "closed/channels": true, order: ["channels"] });
  rooms[1].muted = true;
  assert.equal(outline(arrange(model, rooms, rooms[2])), "Channels: b c9 | Favorites: f | Work: w | Direct messages: ");
});

test("unread conversations come first, and those that are meant for the user before the others", () => {
  const model = device({});
  const direct = { id: "zoe", direct: true, row: { kind: "direct", unread: 1 } };
  const rooms = [channel("a"), channel("b", { unread: 1 }), channel("c", { unread: 1, notify: "none" }), channel("d", { unread: 1, notify: "all" }), direct];
  const shown = (open, before = new Map()) => outline(arrange(model, rooms, open, { lifted: liftUnread(model, rooms, open, before) }));
  assert.equal(shown(null), "Unread: zoe d b | Favorites:  | Channels: a c | Direct messages: ");
  assert.equal(shown(direct), "Unread: d b | Favorites:  | Channels: a c | Direct messages: zoe");
  assert.equal(shown(direct, liftUnread(model, rooms, null, new Map())), shown(null), "opening a conversation does not move it");

  model.sidebar.values = { "closed/unread": true };
  assert.equal(shown(null), "Unread: zoe | Favorites:  | Channels: a b c d | Direct messages: ");
  model.sidebar.values = { "closed/channels": true, "closed/direct": true };
  assert.equal(shown(null), "Unread: zoe | Favorites:  | Channels:  | Direct messages: ");
});
