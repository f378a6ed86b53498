// What the tests of private conversations share: devices of users, and a service that lies to one of them.
import { WebSocket } from "ws";
import { MemoryStorage, Nodes } from "../../dist/index.js";
import { Sealed } from "../../dist/sealed/index.js";
import { client, fresh, tokenOf, urls } from "../nodes.js";

export { fresh, until } from "../nodes.js";

/**
 * Stands between a client and its node. `liar.request` may change a request, or give the answer to it; `liar.frame` gets each
 * frame of the node with its request, may change it, and drops it by giving null. `liar.sent` has all that the client wrote.
 */
function through(liar) {
  return class extends WebSocket {
    requests = new Map();

    constructor(...args) {
      super(...args);
      liar.socket = this;
    }

    set onmessage(take) {
      this.give = (frame) => take({ data: JSON.stringify(frame) });
      super.onmessage = ({ data }) => {
        for (const frame of [JSON.parse(data)].flat()) if (liar.frame?.(frame, this.requests.get(frame.ref) ?? {}) !== null) this.give(frame);
      };
    }

    send(data) {
      for (const request of [JSON.parse(data)].flat()) {
        const answer = liar.request?.(request);
        liar.sent.push(request);
        this.requests.set(request.ref, request);
        if (answer) queueMicrotask(() => this.give({ ...answer, ref: request.ref }));
        else super.send(JSON.stringify(request));
      }
    }
  };
}

/** Returns a device of a user, which has started unless `start` is false. The user's first device creates the user's keys. */
export async function device(t, user, { store = new MemoryStorage(), storage, storeDecrypted, liar = {}, start = true, ...options } = {}) {
  const [nodes, token] = [new Nodes(urls), await tokenOf(user)];
  const session = { http: (method, path, body) => nodes.http(method, path, { token, body }) };
  liar.sent = [];
  const open = (own) => Sealed.open(own, { store, session, ...options });
  const chat = client(t, user, { token, storage, storeDecrypted, WebSocket: through(liar), sealed: open });
  const sealed = await chat.sealed();
  if (start) await sealed.start();
  return { user, chat, sealed, store, liar, session, token };
}

/** The first devices of some new users. */
export const people = (t, ...names) => Promise.all(names.map((name) => device(t, fresh(name), { name: `first of ${name}` })));

/** Another device of a user, let in by a recovery code. */
export async function another(t, { user, sealed }, options) {
  const [one, code] = await Promise.all([device(t, user, options), sealed.makeRecoveryCode()]);
  await one.sealed.recover(code);
  return one;
}

export async function group(owner, others, options = {}) {
  const members = others.map(({ user }) => ({ user, role: "writer" }));
  return (await owner.sealed.create({ title: "Tea", policy: "all", members, ...options })).conv;
}

/** The messages of a conversation as a device reads them: each its text, or why it has none. */
export async function texts({ chat }, conv, options) {
  const { entries } = await chat.history(conv, options);
  return entries.filter(({ type }) => type === "message").map(({ text, unreadable }) => (unreadable ? `(${unreadable})` : text));
}

/** Gives the next entries of a subscription that are no keys. */
export function follow({ chat }, conv, from) {
  const entries = chat.subscribe(conv, { from })[Symbol.asyncIterator]();
  return async () => {
    for (;;) {
      const { value } = await entries.next();
      if (value.type !== "key") return value;
    }
  };
}
