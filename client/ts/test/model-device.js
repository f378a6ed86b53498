// The device of model.test.js: an application whose connection can be cut, whose storage can fill up, and which can be restarted.
import { setImmediate } from "node:timers/promises";
import { WebSocket } from "ws";
import { createClient, inboxOf, MemoryStorage, repliesOf } from "../dist/index.js";
import { tokenOf, until, urls } from "./nodes.js";

class Disk extends MemoryStorage {
  full = false;

  async set(key, value) {
    if (this.full) throw new DOMException("the storage is full", "QuotaExceededError");
    await super.set(key, value);
  }

  /** Returns what a new process would find. */
  async copy() {
    const copy = new Disk();
    for (const [key, value] of await this.list("")) await copy.set(key, value);
    copy.full = this.full;
    return copy;
  }
}

export class Device {
  online = false;
  #sockets = new Set();
  #views = new Map();

  /** The device starts without a connection. */
  constructor(user, storage = new Disk()) {
    const track = (socket) => (this.online ? this.#sockets.add(socket) : socket.terminate());
    class Socket extends WebSocket {
      constructor(...args) {
        super(...args);
        track(this);
      }
    }
    this.storage = storage;
    this.chat = createClient(urls, { user, token: () => tokenOf(user), storage, WebSocket: Socket });
    this.inbox = inboxOf(this.chat);
    this.inbox.subscribe(() => {});
    this.chat.start();
  }

  /** The open timelines, with the message to which each has jumped. */
  get views() {
    return [...this.#views.values()];
  }

  connect() {
    this.online = true;
    this.chat.reconnect();
  }

  /** Resolves when the client has noticed. */
  cut() {
    this.online = false;
    for (const socket of this.#sockets) socket.terminate();
    this.#sockets.clear();
    return until(this.chat, "state", () => this.chat.state.phase !== "online");
  }

  open(conv, root = 0) {
    const timeline = repliesOf(this.chat, conv, root);
    if (!this.#views.has(timeline)) this.#views.set(timeline, { conv, root, timeline, close: timeline.subscribe(() => {}), focus: 0 });
    return this.#views.get(timeline);
  }

  close(view) {
    view.close();
    this.#views.delete(view.timeline);
  }

  /** Returns a second process that starts offline from what this one has stored. */
  async twin() {
    await setImmediate(); // the storage writes in microtasks
    return new Device(this.chat.user, await this.storage.copy());
  }

  end() {
    this.views.forEach((view) => this.close(view));
    this.chat.close();
  }
}
