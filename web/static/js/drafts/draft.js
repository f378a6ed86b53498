import { Observable } from "../lib/observable.js";
import { postToTabs } from "../lib/tabs.js";
import { textOf } from "../messages/entries.js";

const savePause = 300; // ms from a key until it is saved, whatever follows it
export const rescuePrefix = "unsaved/";

/** @type {Set<Draft>} those with changes that the storage has not confirmed */
export const unsaved = new Set();

function rescueAll() {
  for (const draft of unsaved) draft.rescue();
}
addEventListener("pagehide", rescueAll);
addEventListener("visibilitychange", rescueAll);

/** @type {Set<(key: string, draft: Draft) => void>} */
const hearing = new Set();

/** Calls run whenever a draft was changed in this tab, until the returned function is called. @param {(key: string, draft: Draft) => void} run */
export function onDraftChange(run) {
  hearing.add(run);
  return () => hearing.delete(run);
}

/** A draft stores no copy of the message that it replies to, because the copy would outlive an edit or a deletion. */
const referenceTo = (message) => message && { seq: message.seq, time: message.time, sender: message.sender };

/** @param {(local: Storage) => void} use */
export function locally(use) {
  try {
    use(localStorage);
  } catch {
    // It is blocked or full.
  }
}

/** Returns the first messages of the threads in which the user has begun a reply. @param {import("../state/room.js").Room} room @returns {number[]} */
export const draftedThreads = (room) => [...room.threadDrafts.keys()].filter((root) => room.threadDraft(root).begun);

/** A text without blank lines around it and spaces at its end. Indentation and empty cells of a table stay. @param {string} text */
export function trimmed(text) {
  const body = text.trimEnd();
  return body && body.replace(/^\s*\n/, "") + text.slice(body.length).replace(/[^\t].*/s, "");
}

// What somebody is about to write: the next message with the one that it answers, or the new text
// of an old one. It is kept on the device until it is sent, for all tabs; sync.js
// shares its text and reply with other devices.
export class Draft extends Observable {
  #storage;
  #rescueKey;
  #interrupted = new Map(); // seq → text of edits that gave way to another edit or to a reply
  #timer = 0; // runs while there is something to keep
  #kept = ""; // what the device has, as JSON
  text = ""; // of the next message
  files = []; // that belong to it
  uploads = []; // that belong to it too, and that the attachments folder manages
  /** @type {any} */
  reply = null; // a reference to the message that it replies to
  /** @type {{message: any, text: string, sent?: string, saving?: boolean, error?: string} | null} */
  edit = null; // an own message that is changed meanwhile
  /** @type {{text: string, keepMine: () => Promise<void>} | null} */
  other = null; // a different text on another device, which waits for the user's decision

  constructor(storage, key) {
    super();
    this.#storage = storage;
    this.key = key;
    this.#rescueKey = `${rescuePrefix}${storage.user}/${key}`;
    locally((local) => {
      const rescued = local.getItem(this.#rescueKey);
      if (!rescued) return;
      this.load(JSON.parse(rescued));
      this.#saveSoon();
    });
  }

  // The text in the box.
  get shown() {
    return this.edit?.text ?? this.text;
  }

  get begun() {
    return !!this.text || this.files.length + this.uploads.length > 0;
  }

  // Takes what was kept, unless there is something newer here. Earlier pages kept the text alone.
  load(kept) {
    const json = kept ? JSON.stringify(kept) : "";
    if (unsaved.has(this) || json === this.#kept) return;
    this.#kept = json;
    Object.assign(
      this,
      { text: "", files: [], reply: null, edit: null },
      typeof kept === "string" ? { text: kept } : kept,
    );
    this.reply = referenceTo(this.reply); // earlier versions stored the whole message
    this.changed();
  }

  // Takes what the device has now, if it can be read.
  restore() {
    return this.#storage.get(this.key).then((kept) => this.load(kept), () => {});
  }

  write(text) {
    if (this.edit) this.edit.text = text;
    else this.text = text;
    this.#saveSoon();
  }

  /** Takes what another device has written, and tells when it is kept. @param {string} text @param {any} reply */
  take(text, reply) {
    Object.assign(this, { text, reply: referenceTo(reply) });
    return this.save();
  }

  /** @param {Draft["other"]} other */
  contest(other) {
    const same = !other && !this.other;
    this.other = other;
    if (!same) this.changed();
  }

  #saveSoon() {
    unsaved.add(this);
    this.#timer ||= setTimeout(() => this.save(), savePause);
  }

  attach(files) {
    this.files = files;
    this.save();
  }

  setUploads(uploads) {
    this.uploads = uploads;
    this.changed();
  }

  answer(message) {
    this.reply = referenceTo(message);
    this.#interrupt();
    this.save();
  }

  change(message) {
    this.#interrupt();
    this.edit = { message, text: this.#interrupted.get(message.seq) ?? textOf(message) };
    this.#interrupted.delete(message.seq);
    this.save();
  }

  #interrupt() {
    const { message, text } = this.edit ?? {};
    if (message && text !== textOf(message)) this.#interrupted.set(message.seq, text);
    this.edit = null;
  }

  // Leaves the edit, else the answer.
  cancel() {
    if (this.edit) this.edit = null;
    else this.reply = null;
    this.save();
  }

  // Tells what becomes of an edit, unless it was left or another one.
  edited(edit, outcome) {
    if (this.edit !== edit) return;
    // It stays open if more was typed while it was being saved.
    if (outcome || edit.text !== edit.sent) Object.assign(edit, { saving: false, error: null, sent: edit.text }, outcome);
    else this.edit = null;
    this.save();
  }

  clear() {
    this.edit = null;
    this.text = "";
    this.files = [];
    this.reply = null;
    this.save();
  }

  save() {
    clearTimeout(this.#timer);
    this.#timer = 0;
    const kept = this.#keep().catch(() => {}); // it lasts as long as the page
    this.changed();
    return kept;
  }

  // A page that goes away may not finish a write to IndexedDB. localStorage is synchronous.
  rescue() {
    locally((local) => local.setItem(this.#rescueKey, JSON.stringify(this.#stored())));
    this.save();
  }

  #stored() {
    const { text, files, reply } = this;
    const edit = this.edit && { message: this.edit.message, text: this.edit.text };
    return reply || edit || files.length ? { text, files, reply, edit } : text;
  }

  async #keep() {
    const next = this.#stored();
    const json = next ? JSON.stringify(next) : "";
    if (json === this.#kept && !unsaved.has(this)) return; // another tab may have more
    this.#kept = json;
    unsaved.add(this);
    for (const run of hearing) run(this.key, this);
    await (next ? this.#storage.set(this.key, next) : this.#storage.delete(this.key));
    if (json === this.#kept && !this.#timer) {
      unsaved.delete(this);
      locally((local) => local.removeItem(this.#rescueKey));
    }
    postToTabs({ user: this.#storage.user, draft: this.key });
  }
}
