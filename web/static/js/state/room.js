import { isArchived, isSlowed, mayPost, mayWrite } from "../../sdk/access.js";
import { draftOf, draftsOf } from "../../sdk/compose/drafts.js";
import { showsOutside } from "../../sdk/message.js";
import { destinationOf } from "../../sdk/names.js";
import { isMember } from "../../sdk/state/cached-pages.js";
import { grantsOf } from "../../sdk/state/grants.js";
import { isListed } from "../../sdk/state/inbox.js";
import { joinedAfter } from "../../sdk/state/delivery.js";
import { LiveTimeline, nearUnreadMax } from "../../sdk/state/live-timeline.js";
import { isMessage } from "../../sdk/state/entries.js";
import { Observable } from "../../sdk/state/observable.js";
import { asEntries } from "../messages/entries.js";

/** @import { Client, Entry, FeedRow, History } from "../../sdk/index.js" */

const listEntries = 20; // that the list reads for the last message
const unseenEntries = 5; // of the newest, in an encrypted conversation that opens far above them
const watchedMax = 100; // members whose presence is followed

/** The SDK's timeline of a conversation, with what only this client shows: the row's delivery status, presence and verification. */
export class Room extends LiveTimeline {
  #recent = false; // the list keeps its newest entries up to date
  #delivered = 0; // as reported to the server
  #placed = false; // the line of new messages no longer moves
  /** @type {Promise<any> | undefined} the page at which the reader is likely to begin */
  #early;
  /** @type {{version: number, entries: Entry[]} | undefined} */
  #membership;
  /** @type {string | undefined} */
  #other;
  rowChanges = new Observable(); // the room itself announces a new row only while it is open
  pageSize = 60;
  banned = false;
  wasMarked = false; // being open has removed the flag "marked as unread"
  completeViews = 0; // open panels that need every entry; see conversation/sampling.js
  /** @type {History | null} the verification, while the conversation is open */
  history = null;

  /** @param {Client} client @param {string} id */
  constructor(client, id) {
    super(client, id);
    this.draft = draftOf(client, id);
    this.log.listen(() => this.#reportDelivery());
    this.attach();
  }

  /** The list asks this of every conversation, so the ID is parsed only once. */
  get other() {
    return (this.#other ??= super.other);
  }

  /** Whether the server has replies, edits, reactions and deletions. */
  get lively() {
    return this.client.has("messages");
  }

  /** Whether the server has thread-only replies, mentions of everyone and notification levels. */
  get threaded() {
    return this.client.has("notify");
  }

  get isOpen() {
    return this.opened;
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

  /** The unsent messages, including those of threads. */
  get pending() {
    return asEntries(this.unsent, this.me);
  }

  /** The newest message that is loaded. */
  get last() {
    return this.pending.findLast(showsOutside) ?? this.log.newest?.entries.findLast(isMessage);
  }

  /** Where the reader begins: at the first new message, or where they left off, or at the newest. */
  get start() {
    if (this.unreadFrom) return this.unreadFrom.far ? null : { seq: this.unreadFrom.seq };
    return this.log.reading;
  }

  /** Whether the list must read the last message. */
  get stale() {
    return !this.opened && !this.subscription && (this.behind > 0 || this.cached || !!this.log.newest?.partial);
  }

  /** The first messages of the threads in which the user has begun a reply. */
  get draftedThreads() {
    return draftsOf(this.client).threadsOf(this.id);
  }

  /** @param {number} root */
  threadDraft(root) {
    return draftOf(this.client, this.id, root);
  }

  /** Returns how far an own message has come. In a group, it counts as delivered or read once that is true for all. @param {number} seq */
  stateOf(seq) {
    if (!this.receipts.size || this.row.kind === "channel") return "sent";
    const later = this.#joinedAfter(seq);
    const all = [...this.receipts].filter(([user]) => !later.has(user)).map(([, positions]) => positions);
    if (!all.length || all.length < this.size - 1 - later.size) return "sent";
    if (all.every(({ read }) => read >= seq)) return "read";
    return all.every(({ read, delivered }) => Math.max(read, delivered) >= seq) ? "delivered" : "sent";
  }

  /** @param {number} seq */
  readers(seq) {
    const later = this.#joinedAfter(seq);
    return [...this.receipts].filter(([user, { read }]) => read >= seq && !later.has(user)).map(([user]) => user);
  }

  /** Like `quote`, but a message that is gone has only its `seq`. @param {number} seq @returns {any} */
  quoted(seq) {
    const message = this.quote(seq);
    return message === null ? { seq } : message;
  }

  async open() {
    this.#placed = false;
    this.#early = undefined;
    await super.open();
    if (!this.opened) return;
    if (this.cached) this.#verify(); // while the newest page is being read
    this.unmark();
    if (this.start) await this.log.show(this.start.seq, this.#early).catch(() => {});
  }

  close() {
    if (this.info) this.client.watch([], this.id);
    this.wasMarked = false;
    super.close();
  }

  async loadInfo(opening = false) {
    await super.loadInfo(opening);
    if (!this.opened || !this.info || this.direct || this.crowded) return;
    const others = this.info.members.map(({ user }) => user).filter((user) => user !== this.me);
    this.client.watch(others.slice(0, watchedMax), this.id);
  }

  /** @param {number} seq */
  markRead(seq) {
    this.unmark();
    super.markRead(seq);
  }

  readAll() {
    this.unreadFrom = undefined;
    this.markRead(this.log.high);
    this.changed();
  }

  /** Removes the flag "marked as unread". */
  unmark() {
    if (!this.row.marked_unread) return;
    this.wasMarked = this.opened;
    this.set({ marked_unread: false }).catch(() => {});
  }

  /** With a `tray`, the message is sent when the tray's files are uploaded. @param {any} message */
  send({ tray, ...message }) {
    if (!message.only) this.readAll();
    if (tray) tray.send({ text: "", ...this.address, ...message }, { background: true });
    else this.client.send({ ...this.address, ...message }).catch(() => {}); // the outbox reports failures
  }

  tellTyping() {
    if (this.row.head && !this.saved && !this.crowded) this.client.typing(this.id);
  }

  /** Receipts come only with a subscription, so the list has one while it waits for them. @param {boolean} wanted */
  followReceipts(wanted) {
    if (this.opened) return;
    if (!wanted) this.unsubscribe();
    else if (!this.subscription && !this.stale) this.subscribe();
  }

  /** Reads the newest entries for the list. Like the list itself, this needs no quorum round. */
  async refresh() {
    this.preview(await this.readPage({ limit: listEntries, level: "leader" }));
  }

  /** Takes the newest entries, unless the timeline reads them itself. @param {import("../../sdk/state/entries.js").NotedPage} page */
  preview(page) {
    if (!this.subscription && !(this.opened && this.log.newest)) this.begin(page);
  }

  /** @param {boolean} recent */
  setRecent(recent) {
    if (this.#recent === recent) return;
    this.#recent = recent;
    if (recent) this.restore();
    this.maintain();
  }

  // The remaining methods adapt the SDK's timeline.

  get current() {
    return this.opened ? super.current : this.#recent;
  }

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

  findUnread() {
    if (!this.#placed) super.findUnread();
    this.#placed = this.log.high > 0;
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
    this.#verify();
  }

  unsubscribe() {
    super.unsubscribe();
    this.history?.close();
    this.history = null;
  }

  /** Each rendered message asks, so the log is searched only once per version. @param {number} seq */
  #joinedAfter(seq) {
    const { version, entries } = this.log;
    if (this.#membership?.version !== version) this.#membership = { version, entries: entries.filter((entry) => entry.changes) };
    return joinedAfter(seq, this.#membership.entries, this.info);
  }

  #verify() {
    if (this.opened && !this.sampling) this.history ??= this.client.verify(this.id, () => this.changed());
  }

  #reportDelivery() {
    const { high } = this.log;
    if (high <= Math.max(this.row.delivered ?? 0, this.#delivered) || !this.row.head || this.crowded) return;
    this.#delivered = high;
    this.client.mark({ conv: this.id, delivered: high });
  }
}
