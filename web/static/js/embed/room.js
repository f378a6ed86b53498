import { structureOf, threadOf } from "../../sdk/index.js";
import { isMessage } from "../../sdk/state/entries.js";
import { Room } from "../state/room.js";
import { options } from "./host.js";

/** @import { Entry } from "../../sdk/index.js" */
/** @import { Noted } from "../../sdk/state/entries.js" */

/**
 * The conversation in the frame. As a ticket, it is one flat exchange between a visitor and a desk: nothing that the visitor writes stays in a
 * thread, where no agent would look, and the desk's housekeeping is hidden.
 */
export class EmbeddedRoom extends Room {
  /** Unless the site says which it is, a conversation with a title is a group chat, as long as no desk has given it a status. */
  get ticket() {
    if (options.mode) return options.mode === "support";
    const { row, info } = this;
    return this.hasDeskStatus || ((row.kind ?? info?.kind) !== "channel" && !(row.title ?? info?.title));
  }

  /** Whether the desk has closed the ticket, as docs/guides/support-desk.md describes. */
  get closed() {
    return this.ticket && this.info?.data?.status === "closed";
  }

  /** The site decides whether this is a ticket. */
  get offersThreadOnly() {
    return !this.ticket;
  }

  /** Returns whether a visitor has no use for a system message. Only the arrival of an agent concerns them. @param {Entry} entry */
  hides({ type }) {
    return this.ticket && type !== "member_added";
  }

  /** Returns whether the timeline already shows all replies to a message. @param {Noted} root */
  showsReplies({ seq, note }) {
    return this.ticket && this.log.entries.filter((entry) => threadOf(entry) === seq && !entry.note?.erased).length >= (note?.replies ?? 0);
  }

  /** Returns whether a reply needs no quote, because it is the visitor's answer to a button. @param {Entry & {click?: string}} reply */
  isAnswer(reply) {
    return this.ticket && !!(reply.click ?? structureOf(reply).click);
  }

  /**
   * Returns whether a message's buttons are used up: the visitor has pressed one since the last edit, or has written on and got newer ones.
   * @param {Noted} offer
   */
  isSettled({ seq, sender, note }) {
    const later = this.ticket ? this.log.entries.filter((entry) => entry.seq > seq && isMessage(entry)) : [];
    const own = later.filter((entry) => entry.sender === this.me);
    const pressed = own.some((entry) => entry.target === seq && entry.seq > (note?.edit ?? 0) && this.isAnswer(entry));
    const offers = (/** @type {Noted} */ entry) => entry.sender === sender && !!(entry.note?.buttons ?? structureOf(entry).buttons);
    return pressed || (own.length > 0 && later.some(offers));
  }
}
