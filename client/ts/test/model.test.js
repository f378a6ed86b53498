// Drives the client core with seeded random steps against real nodes, and compares it with a model after each step.
// MODEL_SEEDS=7,8 runs other seeds, and MODEL_STEPS changes their length.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { Device } from "./model-device.js";
import { client, fresh } from "./nodes.js";

const seeds = (process.env.MODEL_SEEDS ?? "1,2,3,4,5,6,7,8").split(",").map(Number);
const stepCount = Number(process.env.MODEL_STEPS ?? 100);
const patience = 60_000; // ms
const floodSize = 450; // more than a timeline replays

/** Repeats a check until it passes. */
async function eventually(check) {
  for (const end = performance.now() + patience; ; await setTimeout(25)) {
    try {
      return await check();
    } catch (error) {
      if (performance.now() > end) throw error;
    }
  }
}

const linesOf = (messages) => messages.map(({ seq, text, deleted }) => `${seq} ${deleted ? "deleted" : text}`);

/** What the server has of a conversation, and what the user has read of it. */
class Conversation {
  messages = []; // a reply has its thread's first message in `root`
  read = 0;
  threadsRead = new Map();
  unsent = [];
  /** Whether the device has promised to keep the latest message. */
  cached = false;

  constructor(id) {
    this.id = id;
  }

  get roots() {
    return [...new Set(this.messages.map(({ root }) => root).filter(Boolean))];
  }

  timeline(root = 0) {
    return this.messages.filter((message) => message.root === root || message.seq === root);
  }

  get row() {
    const living = this.timeline().filter(({ deleted }) => !deleted);
    const threads = this.roots.filter((root) => this.timeline(root).at(-1).seq > (this.threadsRead.get(root) ?? 0));
    return { unread: living.filter(({ seq, own }) => !own && seq > this.read).length, threads: threads.length, last: living.at(-1).text };
  }
}

class World {
  trace = [];
  #state;
  #texts = 0;

  constructor(t, seed) {
    this.#state = seed;
    this.other = client(t, fresh("other"));
    this.device = new Device(fresh("user"));
    this.conversations = [new Conversation(fresh("model")), new Conversation(fresh("model"))];
    t.after(() => this.device.end());
  }

  below(limit) {
    this.#state = (Math.imul(this.#state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((this.#state / 2 ** 32) * limit);
  }

  pick(items) {
    return items[this.below(items.length)];
  }

  text() {
    return `text ${++this.#texts}`;
  }

  conversation(id) {
    return this.conversations.find((one) => one.id === id);
  }

  async say(conversation, count, root = 0) {
    const reply = root && { target: root, only: "thread", mentions: [this.device.chat.user] };
    const send = async (text) => ({ text, root, seq: (await this.other.send({ conv: conversation.id, text, ...reply })).seq });
    conversation.messages.push(...(await Promise.all(Array.from({ length: count }, () => send(this.text())))));
  }

  open(conversation, root) {
    conversation.cached ||= !root && this.device.online && !this.device.storage.full && !this.device.views.some(({ conv }) => conv === conversation.id);
    return this.device.open(conversation.id, root);
  }

  jump(view, seq) {
    view.focus = seq;
    view.timeline.jumpTo(seq).catch(() => {}); // offline, it waits for a connection
  }

  /** Restarts the application. Only a message about which the user was warned may be lost. */
  async restart() {
    const next = await this.device.twin();
    const warned = this.device.chat.outbox().filter((message) => message.volatile).map(({ text }) => text);
    for (const one of this.conversations) one.unsent = one.unsent.filter((text) => !warned.includes(text));
    this.device.end();
    this.device = next;
  }

  async check() {
    const { chat, online, inbox, views } = this.device;
    if (online) for (const one of this.conversations) await this.#deliver(one);
    await eventually(() => {
      for (const one of this.conversations) {
        assert.deepEqual(chat.outbox(one.id).map(({ text }) => text), one.unsent, "the outbox");
        const { unread, threads = 0, last } = inbox.row(one.id) ?? {};
        if (online) assert.deepEqual({ unread, threads, last: last?.text }, one.row, "the row");
      }
      for (const view of views) this.#checkView(view);
    });
  }

  /** Waits until the server has the unsent messages, each once and in order. */
  async #deliver(conversation) {
    if (!conversation.unsent.length) return;
    const sent = await eventually(async () => {
      const { entries } = await this.other.history(conversation.id, { after: conversation.messages.at(-1).seq });
      const messages = entries.filter(({ type }) => type === "message");
      assert.deepEqual(messages.map(({ text }) => text), conversation.unsent, "the sent messages");
      return messages;
    });
    conversation.messages.push(...sent.map(({ seq, text }) => ({ seq, text, root: 0, own: true })));
    conversation.unsent = [];
  }

  #checkView({ conv, root, timeline, focus }) {
    const { status, messages, pending, hasOlder, hasNewer, incomplete, row } = timeline.getSnapshot();
    const conversation = this.conversation(conv);
    const all = conversation.timeline(root);
    const start = all.findIndex(({ seq }) => seq === messages[0]?.seq);
    const range = all.slice(start, start + messages.length);
    assert.deepEqual(pending.map(({ text }) => text), root ? [] : conversation.unsent, "the pending messages");
    if (!this.device.online) {
      if (root) return; // an uncached thread shows what its conversation has of it
      assert.deepEqual(messages.map(({ seq }) => seq), range.map(({ seq }) => seq), "the offline messages have no gap");
      return assert.ok(incomplete || hasNewer || !(row?.last?.seq > messages.at(-1)?.seq), "a timeline that lacks the latest message says so");
    }
    assert.equal(status, "live");
    assert.deepEqual(linesOf(messages), linesOf(range), "the messages");
    assert.ok(hasOlder || start === 0, "older messages can be loaded");
    assert.ok(hasNewer || range.at(-1) === all.at(-1), "newer messages can be loaded");
    assert.ok(!focus || messages.some(({ seq }) => seq === focus), `the target of the jump, ${focus}, is shown`);
  }
}

/** Each step gets the world, a random conversation and a random open timeline. It returns false if it is not possible. */
const steps = {
  receive: (world, conversation) => world.say(conversation, 1 + world.below(3)),
  receiveReply: (world, one) => world.say(one, 1, world.pick([...one.roots, one.messages[0].seq, latestRoot(one)])),
  async receiveMany(world, conversation) {
    for (const view of world.device.views) view.focus = 0; // new messages may displace the target
    await world.say(conversation, world.pick([70, 70, floodSize]));
  },
  async edit(world, conversation) {
    const message = world.pick(changeable(conversation));
    if (!message) return false;
    message.text = world.text();
    await world.other.editMessage(conversation.id, message.seq, { text: message.text });
  },
  async erase(world, conversation) {
    const message = world.pick(changeable(conversation).filter(({ root }) => !root));
    if (!message) return false;
    message.deleted = true;
    await world.other.erase(conversation.id, message.seq);
  },
  open: (world, conversation) => void world.open(conversation),
  openThread: (world, conversation) => conversation.roots.length > 0 && void world.open(conversation, world.pick(conversation.roots)),
  close: (world, _, view) => !!view && world.device.close(view),
  scrollUp: (world, _, view) => !!view && world.device.online && view.timeline.loadOlder(),
  scrollDown: (world, _, view) => !!view && world.device.online && view.timeline.loadNewer(),
  jump: (world, _, view) => !!view && world.device.online && world.jump(view, world.pick(world.conversation(view.conv).timeline(view.root)).seq),
  jumpToLatest: (world, _, view) => !!view && world.jump(view, 0),
  read(world, _, view) {
    if (!view || !world.device.online) return false;
    const conversation = world.conversation(view.conv);
    const { seq } = world.pick(view.timeline.getSnapshot().messages.slice(-4));
    view.timeline.markRead(seq);
    if (view.root) conversation.threadsRead.set(view.root, Math.max(seq, conversation.threadsRead.get(view.root) ?? 0));
    else conversation.read = Math.max(seq, conversation.read);
    return world.device.chat.marksStored();
  },
  send(world, conversation) {
    conversation.unsent.push(world.text());
    world.device.chat.send({ conv: conversation.id, text: conversation.unsent.at(-1) }).catch(() => {}); // the outbox keeps it
  },
  async sendAndLoseConnection(world, conversation) {
    if (!world.device.online) return false;
    steps.send(world, conversation);
    await setTimeout(world.below(8));
    await world.device.cut();
    world.device.connect();
  },
  withdraw(world, conversation) {
    const message = world.device.chat.outbox(conversation.id).at(-1);
    if (!message) return false;
    assert.ok(world.device.chat.discard(message.id), "a message that was written offline can be discarded");
    conversation.unsent.pop();
  },
  toggleConnection: ({ device }) => (device.online ? device.cut() : device.connect()),
  toggleFullStorage({ device: { storage }, conversations }) {
    storage.full = !storage.full;
    for (const one of conversations) one.cached = false;
  },
  async restartOffline(world, conversation) {
    if (world.device.online && conversation.cached) await eventually(() => hasLatestOffline(world.device, conversation));
    await world.restart();
    world.open(conversation);
  },
  /** The user follows a link to a message after some time away. */
  async followLink(world, conversation) {
    await world.restart();
    await world.say(conversation, world.pick([2, floodSize]));
    const view = world.open(conversation);
    await setTimeout(20); // the cache is usually faster than the server
    world.jump(view, world.pick(view.timeline.getSnapshot().messages.slice(-3))?.seq ?? conversation.messages[0].seq);
    world.device.connect();
  },
};

const latestRoot = (conversation) => conversation.timeline().findLast(({ deleted }) => !deleted).seq;

/** The recent messages of the other user. The first message and those with replies stay as they are. */
const changeable = ({ messages, roots, read }) =>
  messages.slice(1).slice(-20).filter(({ own, deleted }) => !own && !deleted).filter(({ seq }) => seq > read && !roots.includes(seq));

async function hasLatestOffline(device, conversation) {
  const twin = await device.twin();
  try {
    const { timeline } = twin.open(conversation.id);
    await setTimeout(100);
    assert.equal(timeline.getSnapshot().messages.findLast(({ deleted }) => !deleted)?.text, conversation.row.last, "the latest message is cached");
  } finally {
    twin.end();
  }
}

async function run(t, seed) {
  const world = new World(t, seed);
  for (const one of world.conversations) {
    await world.other.create({ conv: one.id, kind: "group", title: "Model", members: [{ user: world.device.chat.user, role: "writer" }] });
    await world.say(one, 2);
  }
  world.device.connect();
  try {
    await world.check();
    while (world.trace.length < stepCount) {
      const name = world.pick([...Object.keys(steps), "open", "close", "receive", "send", ...Array(world.device.online ? 0 : 3).fill("toggleConnection")]);
      const conversation = world.pick(world.conversations);
      world.trace.push(`${name} ${world.conversations.indexOf(conversation)}`);
      if ((await steps[name](world, conversation, world.pick(world.device.views))) === false) world.trace.pop();
      else await world.check();
    }
  } catch (error) {
    t.diagnostic(`MODEL_SEEDS=${seed}: ${world.trace.join(", ")}`);
    throw error;
  }
}

describe("the client core agrees with a model", { concurrency: true }, () => {
  for (const seed of seeds) test(`seed ${seed}`, (t) => run(t, seed));
});
