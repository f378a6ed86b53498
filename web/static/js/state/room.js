import { isArchived, isSlowed, mayPost, mayWrite } from "../../sdk/access.js";
import { draftOf, draftsOf } from "../../sdk/compose/drafts.js";
import { showsOutside } from "../../sdk/message.js";
import { destinationOf } from "../../sdk/names.js";
import { isMember } from "../../sdk/state/cached-pages.js";
import { grantsOf } from "../../sdk/state/grants.js";
import { isListed } from "../../sdk/state/inbox.js";
import { deliveryOf, listOf } from "../../sdk/state/delivery.js";
import { isLiving } from "../../sdk/state/entries.js";
import { LiveTimeline } from "../../sdk/state/live-timeline.js";
import { Observable } from "../../sdk/state/observable.js";
import { nearUnreadMax } from "../../sdk/state/read-state.js";
import { asEntries } from "../messages/entries.js";

/** @import { Client, Entry, FeedRow, History } from "../../sdk/index.js" */

const listEntries = 20; // that the list reads for the last message
const unseenEntries = 5; // of the newest, in an encrypted conversation that opens far above them
const watchedMax = 100; // members whose presence is followed

/** The SDK's timeline of a conversation, with what only this client shows: presence, verification and the facts that its views ask for. */
export class Room extends LiveTimeline {
  /** @type {Promise<any> | undefined} the page at which the reader is likely to begin */
  #early;
  /** @type {{version: number, entries: Entry[]} | undefined} */
  #membership;
  /** @type {string | undefined} */
  #other;
  rowChanges = new Observable(); // the room itself announces a new row only while it is open
  pageSize = 60;
  banned = false;
  completeViews = 0; // open panels that need every entry; see conversation/sampling.js
  /** @type {History | null} the verification, while the conversation is open */
  history = null;

  /** @param {Client} client @param {string} id */
  constructor(client, id) {
    super(client, id);
    this.draft = draftOf(client, id);
    this.attach();
  }

  /** The list asks this of every conversation, so the ID is parsed only once. */
  get other() {
    return (this.#other ??= super.other);
  }

  /** Whether a support desk has given the conversation a status, as docs/guides/support-desk.md describes. */
  get hasDeskStatus() {
    const { row, info } = this;
    return (row.kind ?? info?.kind) !== "channel" && ["open", "closed"].includes(String(info?.data?.status));
  }

  /** Whether the script tag shows the conversation as a support ticket; see embed/room.js. */
  get ticket() {
    return false;
  }

  /** Whether a reply can stay in its thread. A ticket is one flat exchange. */
  get offersThreadOnly() {
    return !this.hasDeskStatus;
  }

  get asGuest() {
    return !!this.client.known?.guest;
  }

  get can() {
    return grantsOf(this.client).getSnapshot().can;
  }

  /** The code that says why no more messages arrive. A failure to refresh the cached ones does not count. */
  get ended() {
    return this.banned ? "banned" : this.cached ? undefined : this.error?.code;
  }

  get listed() {
    const { row, unsent } = this;
    return unsent.length ? isMember(row) && !row.hidden : row.head > 0 && isListed(row);
  }

  /** Whether the user may no longer see even the messages that are loaded. */
  get gone() {
    return this.row.deleted || this.banned;
  }

  get archived() {
    return isArchived(this);
  }

  get muted() {
    return (this.row.muted_until ?? 0) > this.client.now();
  }

  get address() {
    return destinationOf(this.id, this.me);
  }

  /** Whether it is the conversation that the user has with themselves. */
  get saved() {
    return this.other === this.me;
  }

  get writable() {
    return mayWrite(this);
  }

  /** Whether the user may send and edit messages. Members of an announcement channel are `writable` only in that they may react. */
  get mayPost() {
    return mayPost(this);
  }

  /** How long the user must wait between two messages, in ms. */
  get slow() {
    return isSlowed(this) ? (this.info?.slow_ms ?? 0) : 0;
  }

  /** Whether a message could not be sent. */
  get failed() {
    return this.unsent.some(({ state }) => state === "failed");
  }

  /** The unsent messages, including those of threads. */
  get pending() {
    return asEntries(this.unsent, this.me);
  }

  /**
   * The message that the list shows. The row has it, unless it is unsent, or has no text because it is encrypted or has only files.
   * @returns {any}
   */
  get last() {
    const { log, row } = this;
    const fromLog = log.high > row.head || (log.high === row.head && !row.last?.text && !row.last?.blocked);
    return this.pending.findLast(showsOutside) ?? ((fromLog && log.newest?.entries.findLast(isLiving)) || (row.last && { ...row.last, attachments: [] }));
  }

  /** Whether the list must call `loadLast`. */
  get lacksLast() {
    const { row: { last, head }, log } = this;
    return !this.opened && log.high < head && !!last && !last.text && !last.blocked;
  }

  /** Where the reader begins: at the first new message, or where they left off, or at the newest. */
  get start() {
    const { from } = this.reads;
    if (from) return from.count > nearUnreadMax ? null : { seq: from.seq };
    return this.log.reading;
  }

  /** The first messages of the threads in which the user has begun a reply. */
  get draftedThreads() {
    return draftsOf(this.client).threadsOf(this.id);
  }

  /** @param {number} root */
  threadDraft(root) {
    return draftOf(this.client, this.id, root);
  }

  /** Returns how far an own message has come. Each rendered message asks, so the log is searched only once per version. @param {number} seq */
  deliveryOf(seq) {
    const { log: { version, entries }, info, row } = this;
    if (this.#membership?.version !== version) this.#membership = { version, entries: entries.filter((entry) => entry.changes) };
    return deliveryOf(seq, this.me, { receipts: listOf(this.receipts), events: this.#membership.entries, info, row });
  }

  /** Like `quote`, but a message that is gone has only its `seq`. @param {number} seq @returns {any} */
  quoted(seq) {
    const message = this.quote(seq);
    return message === null ? { seq } : message;
  }

  async open() {
    this.#early = undefined;
    await super.open();
    if (!this.opened) return;
    if (this.start) await this.log.show(this.start.seq, this.#early).catch(() => {});
  }

  close() {
    if (this.info) this.client.watch([], this.id);
    super.close();
  }

  /** With a `tray`, the message is sent when the tray's files are uploaded. @param {any} message */
  send({ tray, ...message }) {
    if (!message.only && !this.reads.count) this.reads.from = undefined; // removes the line above the new messages
    if (tray) tray.send({ text: "", ...this.address, ...message }, { background: true });
    else this.client.send({ ...this.address, ...message }).catch(() => {}); // the outbox reports failures
  }

  tellTyping() {
    if (this.row.head && !this.saved && !this.crowded) this.client.typing(this.id);
  }

  /** Like the list itself, this needs no quorum round. */
  async loadLast() {
    await this.restore();
    if (this.lacksLast) this.preload(await this.read({ limit: listEntries, level: "leader" }));
  }

  // The remaining methods adapt the SDK's timeline.

  /** shell/restored.js also compares edits and reactions. @param {Entry} entry */
  keeps(entry) {
    return !entry.only && !this.isNoise(entry);
  }

  awaits() {
    return true;
  }

  /** @param {Entry[]} entries */
  check(entries) {
    this.history?.check(entries).catch(() => {}); // its state shows the result
  }

  /** @param {import("../../sdk/index.js").Info} info */
  takeInfo(info) {
    super.takeInfo(info);
    if (!this.opened || this.direct || this.crowded) return;
    this.client.watch(info.members.map(({ user }) => user).filter((user) => user !== this.me).slice(0, watchedMax), this.id);
  }

  /** @param {FeedRow} row */
  takeRow(row) {
    this.banned &&= !isMember(row);
    super.takeRow(row);
    this.rowChanges.changed();
  }

  readNewest() {
    const { unread, read } = this.row;
    if (!this.private || this.log.newest || unread <= this.pageSize || unread > nearUnreadMax) return super.readNewest();
    this.#early = this.log.read({ around: read + 1 }).catch(() => {});
    return super.readNewest(unseenEntries);
  }

  subscribe() {
    super.subscribe();
    if (!this.opened || this.sampling || this.history) return;
    this.history = this.client.verify(this.id, () => this.changed());
    const last = this.log.find(this.log.high);
    if (last?.salt) this.history.take([last]);
  }

  unsubscribe() {
    super.unsubscribe();
    this.history?.close();
    this.history = null;
  }
}
