import { draftsOf } from "../../sdk/compose/drafts.js";
import { directID, inboxOf, isOtherCluster, privateID } from "../../sdk/index.js";
import { conversationOf } from "../../sdk/message.js";
import { printable, titleOf } from "../../sdk/names.js";
import { badgeOf } from "../../sdk/notify.js";
import { withTimeout } from "../../sdk/retry.js";
import { caches } from "../../sdk/state/cache.js";
import { ConnectionStatus } from "../../sdk/state/connection-status.js";
import { newestOf } from "../../sdk/state/paced.js";
import { isMessage } from "../../sdk/state/entries.js";
import { loadFiles } from "../attachments/attachment-list.js";
import { t } from "../i18n/translate.js";
import { Observable } from "../lib/observable.js";
import { onTabMessage } from "../lib/tabs.js";
import { loadLayout, noteChannels } from "../list/layout.js";
import { appearance } from "../settings/appearance.js";
import { People } from "./people.js";
import { Room } from "./room.js";

const previews = 20; // conversations whose newest messages come with the list
const previewEntries = 30;
const watchedMax = 100; // users of direct conversations, and contacts
const recentMax = 50; // conversations that are kept on the device even if they have not been opened
const storageWithin = 10_000; // ms; a storage that hangs must not keep the page empty

/**
 * Returns what a row means for others than itself: its `identity` decides names and links, and its `standing` where it is listed.
 * @param {Room} room
 */
const digestOf = ({ row, listed }) => ({
  identity: [row.title, row.others, row.kind, row.role, row.deleted, row.channel_archived].join(),
  standing: [listed, row.time, row.pinned, row.archived, row.unread > 0, row.mentioned, row.threads, row.replies, row.answer, row.marked_unread,
    row.muted_until, row.notify].join(),
});

// What a signed-in user has in this page: conversations, people and the connection.
export class Model extends Observable {
  #inbox;
  #timers = {};
  /** @type {Room[]} */
  #order = [];
  #sorted = false; // #order is up to date
  /** @type {Map<Room, ReturnType<typeof digestOf>>} */
  #digests = new Map();
  #watched = "";
  #contacts = [];
  #held = false; // the list keeps its order
  #following = false; // what the user's devices share
  #stopDrafts;
  #stopStatus;
  #deaf; // ends what it hears of other tabs
  /** @type {import("../encryption/privacy.js").Privacy | undefined} */
  privacy; // once the code for private conversations is loaded
  /** @type {import("../emoji/custom.js").CustomEmoji | undefined} */
  emoji; // once the page is connected
  /** @type {import("../../sdk/calls/index.js").JoinedCall | undefined} */
  call; // the latest that this tab has joined
  /** @type {boolean | undefined} */
  embedded; // see embed/model.js
  restored = false; // another one answers: the model is closed
  version = 0; // grows with every change but the activity in a conversation, drafts and presence
  hasChannels = false; // see list/layout.js
  rooms = new Map();
  /** @type {Room | null} */
  open = null; // the room that is shown
  /** @type {Room[]} the conversations in their order on the screen, including those that the list renders once the user scrolls */
  rows = [];
  /** @type {import("../../sdk/index.js").Notify | undefined} */
  groups; // the setting that says what notifies in groups without a choice of their own
  /** @type {{values: Record<string, any>, pending?: Record<string, any>}} the layout and the sections; see list/sidebar-settings.js */
  sidebar = { values: {}, pending: {} };
  /** @type {any} */
  sidebarSettings; // once its code is loaded
  workspace = appearance().workspace; // its name and logo; see shell/workspace.js
  loaded = false; // the list has been there once
  /** @type {import("../attachments/store.js").FileStore | null} */
  files = null; // once the code for them is loaded

  // client, session and nodes are those of the SDK.
  // left is called when the user has signed out in another tab.
  constructor(client, session, nodes, storage, left) {
    super();
    this.left = left;
    this.client = client;
    this.session = session;
    this.nodes = nodes;
    this.me = session.user;
    this.storage = storage;
    this.cache = /** @type {import("../../sdk/state/cache.js").Cache} */ (caches.get(client));
    this.#inbox = inboxOf(client);
    this.people = new People(this);
    this.status = new ConnectionStatus(client);
    this.#stopStatus = this.status.start();
    client.on("state", () => client.known && loadFiles(this));
    client.on("outbox", (message) => this.room(conversationOf(message, this.me)).changed());
    client.on("presence", () => super.changed());
  }

  /** Announces a change that may affect every row. The frequent changes call `super.changed`, and leave `version` alone. */
  changed() {
    this.version++;
    super.changed();
  }

  /** @returns {"sidebar" | "list"} */
  get layout() {
    const chosen = this.sidebar.values.layout;
    return (chosen ? chosen === "sidebar" : this.hasChannels) ? "sidebar" : "list";
  }

  // open is the conversation that is shown first, if any.
  async start(open) {
    this.#deaf = onTabMessage(({ user, left }) => user === this.me && left && this.left());
    this.#stopDrafts = this.#followDrafts();
    const { client, cache } = this;
    const briefly = (reading) => withTimeout(reading, storageWithin, "the storage").catch(() => {});
    await briefly(this.storage.get("feed").then((old) => old && import("./old-cache.js").then(({ migrateCache }) => migrateCache(this.storage))));
    client.on("state", () => this.#checkCluster());
    client.on("current", () => this.#caughtUp());
    const started = cache.get("groups").then((/** @type {any} */ groups) => {
      this.groups = groups;
      client.start(); // the cache has told the client its cluster, which must be known before a restored one answers
    });
    this.#inbox.prefetch = { first: previews, entries: previewEntries };
    const listed = new Promise((resolve) => {
      this.#inbox.watchAll((convs, pages) => queueMicrotask(() => resolve(this.#take(convs, pages)))); // after the rooms have their rows
    });
    if (open && this.room(open).private) client.sealed().catch(() => {}); // beside the connection; the first read tells of a failure
    await briefly(Promise.allSettled([started, listed, loadLayout(this), draftsOf(client).load(), this.people.load(), open && this.room(open).restore()]));
  }

  /** Announces that a draft has begun or ended. The views that show its content follow it themselves, so that typing renders only them. */
  #followDrafts() {
    const drafts = draftsOf(this.client);
    let before = "";
    return drafts.subscribe(() => {
      const now = [drafts.keys(), [...this.rooms.values()].flatMap((room) => room.draftedThreads)].join();
      if (now === before) return;
      before = now;
      if (this.open) this.open.changed();
      else super.changed();
    });
  }

  #caughtUp() {
    if (!this.client.current || this.#inbox.getSnapshot().status !== "live") return;
    this.#startDeviceSync().catch(() => {}); // tried again the next time
    if (this.loaded) return;
    queueMicrotask(() => {
      this.loaded = true;
      this.changed();
    });
  }

  // A closed client leaves the cache alone, so that shell/restored.js can compare it with the restored cluster.
  #checkCluster() {
    const { state, cluster, welcome } = this.client;
    if (state.phase !== "online" || !isOtherCluster(cluster, welcome.cluster ?? cluster ?? "")) return;
    this.restored = true;
    this.close({ keep: true });
    this.status.changed();
  }

  async #startDeviceSync() {
    const { startDeviceSync } = await import("./device-sync.js");
    if (!this.#following) startDeviceSync(this);
    this.#following = true;
  }

  // Ends everything. Nothing of a user who has signed out is kept on the device.
  close({ keep }) {
    if (!keep) {
      this.storage.close();
      draftsOf(this.client).forget().catch(() => {});
      this.client.setPresence("offline");
    }
    this.#deaf();
    this.#stopDrafts();
    this.files?.close();
    this.client.close();
    this.#stopStatus();
  }

  /** The script tag's frame has its own kind of room. @param {string} id */
  newRoom(id) {
    return new Room(this.client, id);
  }

  room(id) {
    let room = this.rooms.get(id);
    if (!room) {
      room = this.newRoom(id);
      const sending = () => [room.listed, room.failed, room.unsent.at(-1)?.time].join(); // a send changes these before the row arrives
      let before = sending();
      room.listen(() => {
        if (sending() !== before) this.#sorted = false;
        before = sending();
        super.changed();
      });
      this.#sorted = false;
      this.rooms.set(id, room);
    }
    return room;
  }

  /** Whether the service has a feature. @param {string} feature */
  has(feature) {
    return this.client.has(feature);
  }

  title(room) {
    const naming = { self: this.me, name: (user) => this.people.name(user), saved: t("list.savedMessages"), group: t("create.group") };
    return titleOf({ conv: room.id, row: room.row, info: room.info, signed: this.privacy?.statusOf(room)?.title }, naming);
  }

  // Of a conversation that a search has found, and that may not be in the list.
  titleOf({ conv, title }) {
    return printable(title) || this.title(this.room(conv));
  }

  // Of the conversation in which the user writes to somebody, unless they choose another one.
  directID(user) {
    return (this.has("private_only") ? privateID : directID)(this.me, user);
  }

  // How a user's avatar tells of the presence: on, idle or not at all, as without a connection.
  presence(user) {
    if (this.status.interrupted || this.people.disabled(user)) return undefined;
    return { online: "on", idle: "idle" }[this.client.presenceOf(user).state];
  }

  /** Returns whether the user has do not disturb on. @param {string} user */
  paused(user) {
    return this.client.presenceOf(user).do_not_disturb && !this.people.disabled(user);
  }

  /** Returns the dot on a user's avatar. @param {string} user */
  dot(user) {
    return this.paused(user) ? "dnd" : this.presence(user);
  }

  // The conversations, pinned ones first, then by their newest message. While the list is held,
  // those in it keep their places. It returns the same array until the standing of a row changes.
  list() {
    if (this.#sorted) return this.#order;
    this.#sorted = true;
    const place = new Map(this.#held ? this.#order.map((room, i) => [room, i]) : []);
    const time = (room) => Math.max(room.row.time, room.unsent.at(-1)?.time ?? 0);
    const pinned = (room) => (room.row.pinned ? 1 : 0);
    const rooms = [...new Set([...this.#order, ...this.rooms.values()])].filter((room) => room.listed); // nearly sorted already
    this.#order = rooms.sort(
      (a, b) => (place.get(a) ?? -1) - (place.get(b) ?? -1) || pinned(b) - pinned(a) || time(b) - time(a),
    );
    return this.#order;
  }

  /** Like `list`, followed by the archived channels of which the user is a member. @returns {Room[]} */
  listWithArchived() {
    const archived = [...this.rooms.values()].filter(({ row }) => row.channel_archived);
    return [...this.list(), ...archived.sort((a, b) => b.row.time - a.row.time)];
  }

  /** Whether somebody has just aimed at the list. */
  get held() {
    return this.#held;
  }

  /** Keeps the order of the list while somebody aims at it. @param {number} ms for how long from now */
  hold(ms) {
    clearTimeout(this.#timers.sort);
    this.#held = true;
    this.#timers.sort = setTimeout(() => {
      this.#held = this.#sorted = false;
      super.changed();
    }, ms);
  }

  /** @param {Room | null} room the one that is open now */
  show(room) {
    this.open = room;
    this.#watch();
  }

  get unread() {
    return badgeOf(this.#inbox.getSnapshot().rows, this.groups, this.client.now());
  }

  // Another device may have changed the setting.
  loadGroups = newestOf(
    () => this.session.http("GET", "/v1/settings"),
    ({ settings }) => {
      this.groups = settings.notify;
      if (this.groups) this.cache.set("groups", this.groups);
      else this.cache.delete("groups");
      this.changed();
    },
  );

  /** Follows the presence of the user's contacts. @param {string[]} users */
  watchContacts(users) {
    this.#contacts = users.slice(0, watchedMax);
    if (users.length > 0) this.#watched = ""; // they show only once they have added this user too
    for (const user of this.#contacts) this.people.name(user); // so that they can be found by name
    this.#watch();
  }

  #take(convs, pages) {
    for (const room of convs.map((conv) => this.room(conv))) {
      const { row } = room;
      const [old, digest] = [this.#digests.get(room), digestOf(room)];
      this.#digests.set(room, digest);
      if (digest.identity !== old?.identity) this.version++;
      if (digest.standing !== old?.standing) this.#sorted = false;
      if (row.kind === "channel" && room.listed && !this.hasChannels) noteChannels(this, true);
      if (this.loaded && room.direct && row.unread) this.people.doubt(room.other);
      // Rows that earlier pages have kept may lack the name, or the members of a group without one.
      if (room.listed && !room.direct && !room.info && (!row.kind || (row.kind === "group" && !row.title && !row.others))) room.loadInfo();
    }
    // These pages have all entries, and reactions may have pushed the last message out.
    for (const page of pages) if (!page.more || page.entries.some((e) => isMessage(e) && !e.only)) this.room(page.conv).preload(page);
    this.#inbox.pages?.want(this.list().slice(0, recentMax).map(({ id }) => id));
    this.#watch();
    super.changed();
  }

  // Follows the presence of those with whom there is a direct conversation, and of contacts.
  #watch() {
    const direct = (this.open ? [this.open, ...this.list()] : this.list()).filter((room) => room.direct);
    const users = [...new Set([...direct.map((room) => room.other), ...this.#contacts])].slice(0, watchedMax).sort();
    // The service leaves strangers out, so it is asked again when somebody stops being one.
    const known = new Set(direct.map((room) => room.row.head > 0 && room.other));
    const watched = users.map((user) => `${user} ${known.has(user)}`).join();
    if (watched === this.#watched) return;
    this.#watched = watched;
    this.client.watch(users);
  }
}
