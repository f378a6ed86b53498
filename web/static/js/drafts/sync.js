// Drafts follow the user to their other devices. merge.js decides; this reads, writes and waits.
import { html } from "../ui/view.js";
import { readDrafts, saveDraft } from "../../sdk/drafts.js";
import { isPrivate, threadOf, writtenAt } from "../../sdk/index.js";
import { t } from "../i18n/translate.js";
import { isMessage, withNotes } from "../messages/entries.js";
import { onDraftChange, trimmed } from "./draft.js";
import { isEmpty, merge, same } from "./merge.js";

/** @typedef {import("./draft.js").Draft} Draft */
/** @typedef {import("./merge.js").Content} Content */
/** @typedef {import("./merge.js").Agreed} Agreed */

const typingPause = 1500; // ms without a key before a draft is uploaded; most short messages are sent sooner
const retryPause = 10_000; // ms
const bytesMax = 64 << 10; // as the service takes; a longer draft stays on this device
const agreedPrefix = "agreed/";

// The keys of drafts in the storage: draft/CONV and thread/CONV/SEQ.
const keyOf = ({ conv, thread = 0 }) => (thread ? `thread/${conv}/${thread}` : `draft/${conv}`);
const placeOf = (key) => ({ conv: key.split("/")[1], thread: Number(key.split("/")[2]) || undefined });

/** @param {Draft} draft @returns {Content} */
const contentOf = ({ text, reply }) => ({ text, reply: reply?.seq });

/** Tabs share the storage, so they take turns where the browser has locks. @param {() => Promise<void>} run */
async function inTurn(run) {
  let began = false;
  try {
    await navigator.locks.request("drafts", () => ((began = true), run()));
  } catch (error) {
    if (began) throw error;
    await run();
  }
}

class DraftSync {
  #model;
  #storage;
  /** @type {Map<string, import("../../sdk/index.js").SavedDraft>} as the service has them */
  #remote = new Map();
  /** @type {number | null} up to which that is known; null when all has to be read */
  #version = null;
  /** @type {Map<string, number>} timers of the drafts that are being typed in this tab */
  #typing = new Map();
  /** @type {Set<string>} drafts that were changed in this tab, and are to be uploaded */
  #due = new Set();
  /** @type {Map<string, Agreed>} what this tab last stored under `agreedPrefix` */
  #agreed = new Map();
  #wanted = false; // another round
  #running = false;
  #retry = 0;

  /** @param {import("../state/model.js").Model} model */
  constructor(model) {
    this.#model = model;
    this.#storage = model.storage;
  }

  /** Reads everything anew, as each connection has to. */
  restart() {
    this.#version = null;
    this.run();
  }

  /** @param {string} key @param {Draft} draft which has changed in this tab */
  changed(key, draft) {
    if (draft.edit || isPrivate(placeOf(key).conv)) return; // these stay on this device
    clearTimeout(this.#typing.get(key));
    if (isEmpty(contentOf(draft))) this.#clearNow(key);
    if (!draft.text || document.hidden) this.#settle(key);
    else this.#typing.set(key, setTimeout(() => this.#settle(key), typingPause));
  }

  /**
   * Clears the server's draft without reading it first, so that the request leaves together with the message, even if the tab is closed
   * right afterwards. The version protects newer text from another device, and the next round corrects any failure.
   * @param {string} key
   */
  #clearNow(key) {
    const { client } = this.#model;
    const agreed = this.#agreed.get(key);
    if (!agreed || agreed.tried || isEmpty(agreed.content) || client.state.phase !== "online") return;
    this.#remember(key, { ...agreed, tried: {} }).catch(() => {});
    saveDraft(client, { ...placeOf(key), base: agreed.version }).catch(() => {});
  }

  /** Clears the drafts that another device has sent as a message but did not clear, for example because it went offline. */
  dropSent() {
    const { me, session } = this.#model;
    for (const saved of this.#remote.values()) {
      if (!saved.text) continue;
      const room = this.#model.room(saved.conv);
      const draft = saved.thread ? room.threadDraft(saved.thread) : room.draft;
      const sentElsewhere = (entry) => isMessage(entry) && entry.sender === me && entry.device !== session.device && writtenAt(entry) >= saved.time;
      const isDraft = (entry) => entry.text === trimmed(draft.text) && (saved.thread ? threadOf(entry) === saved.thread : entry.target === saved.reply);
      if (same(contentOf(draft), saved) && room.log.newest?.entries.some((entry) => sentElsewhere(entry) && isDraft(entry))) draft.take("", null);
    }
  }

  /** Uploads without the pause: the user is leaving. */
  flush() {
    for (const key of this.#typing.keys()) this.#settle(key);
  }

  #settle(key) {
    clearTimeout(this.#typing.get(key));
    this.#typing.delete(key);
    this.#due.add(key);
    this.run();
  }

  async run() {
    const { client } = this.#model;
    this.#wanted = true;
    if (this.#running) return;
    this.#running = true;
    clearTimeout(this.#retry);
    while (this.#wanted && client.state.phase === "online" && client.welcome.features?.includes("drafts")) {
      this.#wanted = false;
      await inTurn(() => this.#round()).catch((error) => {
        this.#version = null;
        if (error.code === "conflict") this.#wanted = true;
        else this.#retry = setTimeout(() => this.run(), retryPause);
      });
    }
    this.#running = false;
  }

  async #round() {
    const whole = this.#version === null;
    const since = (this.#version ??= 0);
    const changes = await readDrafts(this.#model.client, { since, follow: true });
    if (this.#version === null) return; // the connection was another one meanwhile, and the next round reads all
    if (whole) this.#remote.clear();
    for (const draft of changes) this.#remote.set(keyOf(draft), draft);
    this.#version = changes.at(-1)?.version ?? since;
    const own = new Set([...this.#due, ...(whole ? await this.#storedKeys() : [])]);
    this.#due.clear();
    const theirs = changes.filter((draft) => !whole || !isEmpty(draft)).map(keyOf);
    for (const key of new Set([...own, ...theirs])) await this.#reconcile(key, { whole, own: own.has(key) });
    this.dropSent();
  }

  async #storedKeys() {
    const lists = await Promise.all(["draft/", "thread/", agreedPrefix].map((prefix) => this.#storage.list(prefix)));
    return lists.flat().map(([key]) => key.replace(/^agreed\//, ""));
  }

  /** @param {string} key @param {{whole: boolean, own: boolean}} round own: it is this tab's to upload */
  async #reconcile(key, { whole, own }) {
    const place = placeOf(key);
    if (isPrivate(place.conv)) return;
    const room = this.#model.room(place.conv);
    const draft = place.thread ? room.threadDraft(place.thread) : room.draft;
    /** @type {Agreed} */
    const agreed = (await this.#storage.get(agreedPrefix + key)) ?? { content: {}, version: 0 };
    await draft.restore();
    const { text, reply, version = 0 } = this.#remote.get(key) ?? {};
    if (version < agreed.version && !whole) return; // another tab knows more
    const [mine, theirs] = [contentOf(draft), { text, reply }];
    const outcome = merge(mine, { ...theirs, version }, agreed);
    const agree = (more = {}) => this.#remember(key, { content: theirs, version, ...more });
    const keepMine = () => agree().then(() => this.#settle(key));
    draft.contest(outcome === "ask" ? { text, keepMine } : null);
    if (outcome === "equal") await agree();
    if (outcome === "hold") await agree({ held: mine });
    if (outcome === "take" && (await this.#take(draft, place, mine, theirs))) await agree();
    if (outcome !== "upload" || !own || new Blob([draft.text]).size > bytesMax) return;
    await agree({ tried: mine });
    try {
      const saved = await saveDraft(this.#model.client, { ...place, ...mine, base: version });
      this.#remote.set(key, saved);
      await agree({ content: mine, version: saved.version });
    } catch (error) {
      if (error.code !== "timeout") await agree(); // it was not stored
      if (error.code === "conflict" || error.retry) throw error;
      // The service will not take this one, so it stays on this device.
    }
  }

  /** Puts the service's draft in place of this device's, unless the user types meanwhile. */
  async #take(draft, { conv, thread }, mine, theirs) {
    let reply = theirs.reply ? draft.reply : null;
    if (theirs.reply && theirs.reply !== mine.reply) {
      const view = thread ? { view: "thread", target: thread } : { view: "messages" };
      const page = await this.#model.client.history(conv, { ...view, after: theirs.reply - 1, limit: 1 }).catch(() => ({ entries: [] }));
      reply = withNotes(page).find(({ seq }) => seq === theirs.reply) ?? null;
    }
    if (!same(contentOf(draft), mine)) return false;
    await draft.take(theirs.text ?? "", reply);
    return true;
  }

  /** @param {string} key @param {Agreed} agreed */
  #remember(key, agreed) {
    const needed = !isEmpty(agreed.content) || agreed.tried || agreed.held;
    if (needed) this.#agreed.set(key, agreed);
    else this.#agreed.delete(key);
    return needed ? this.#storage.set(agreedPrefix + key, agreed) : this.#storage.delete(agreedPrefix + key);
  }
}

/**
 * Keeps the drafts of the signed-in user in step with the service. Returns the function that ends it.
 * @param {import("../state/model.js").Model} model
 */
export function startDraftSync(model) {
  const sync = new DraftSync(model);
  const leaving = new AbortController();
  for (const type of ["blur", "visibilitychange"]) addEventListener(type, () => sync.flush(), { signal: leaving.signal });
  const ends = [
    model.client.on("state", () => sync.restart()),
    model.client.on("frame", ({ type }) => type === "drafts_changed" && sync.run()),
    model.listen(() => sync.dropSent()),
    onDraftChange((key, draft) => sync.changed(key, draft)),
    () => leaving.abort(),
  ];
  sync.restart();
  return () => ends.forEach((end) => end());
}

/** Two devices have different texts, and the user decides. @param {{draft: Draft}} props */
export function DraftConflict({ draft }) {
  if (!draft.other) return null;
  const { text, keepMine } = draft.other;
  const decide = (both) => () => {
    draft.contest(null);
    if (both) draft.take(`${draft.text}\n${text}`, draft.reply);
    keepMine().catch(() => {}); // then it is asked again
  };
  return html`<div class="context other"><span class="grow cut"><b role="status">${t("drafts.otherDevice")}</b><br />
      <span class="soft" dir="auto">${text.slice(0, 300)}</span></span>
    <button class="btn bare s" onClick=${decide(true)}>${t("common.add")}</button>
    <button class="btn bare s" onClick=${decide(false)}>${t("drafts.discard")}</button></div>`;
}
