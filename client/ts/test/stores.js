// What the tests of the state layer share.
import { WebSocket } from "ws";
import { createClient, MemoryStorage } from "../dist/index.js";
import { client, fresh, tokenOf, urls } from "./nodes.js";

/** A client from createClient that ends with the test t. It has not started. */
export function app(t, user, options = {}) {
  const chat = createClient(urls, { token: () => tokenOf(user), user, WebSocket, ...options });
  t.after(() => chat.close());
  return chat;
}

export function started(t, user, options) {
  const chat = app(t, user, options);
  chat.start();
  return chat;
}

/** A started client that cannot connect. */
export const offline = (t, user, options) => started(t, user, { ...options, token: () => Promise.reject(new Error("offline")) });

/** Subscribes to a store until the end of the test, and resolves with the first snapshot that satisfies `ready`. */
export function shows(t, store, ready) {
  return new Promise((resolve) => {
    let done = false;
    const check = () => !done && (done = ready(store.getSnapshot())) && resolve(store.getSnapshot());
    t.after(store.subscribe(check));
    check();
  });
}

/** A group of two new users. `owner` is connected. */
export async function group(t, settings = {}) {
  const [owner, user, conv] = [client(t, fresh("owner")), fresh("member"), fresh("stores")];
  await owner.create({ conv, kind: "group", title: "Tea", members: [{ user, role: "writer" }], ...settings });
  return { owner, user, conv };
}

export const textsOf = ({ messages, pending }) => [...messages, ...pending].map(({ text }) => text);

/** A storage whose contents can be waited for. */
export class WatchedStorage extends MemoryStorage {
  #waiting = new Set();

  async set(key, value) {
    await super.set(key, value);
    for (const check of this.#waiting) await check();
  }

  async delete(key) {
    await super.delete(key);
    for (const check of this.#waiting) await check();
  }

  async dump(prefix = "") {
    return JSON.stringify(await this.list(prefix));
  }

  /** Resolves when the rows with a prefix, as JSON, satisfy `ready`. */
  until(prefix, ready) {
    return new Promise((resolve) => {
      const check = async () => ready(await this.dump(prefix)) && this.#waiting.delete(check) && resolve();
      this.#waiting.add(check);
      void check();
    });
  }
}
