// Connects the buttons in a conversation's header with the call panel, which outlives the conversation.
import { Observable } from "../lib/observable.js";

/** @import { Model } from "../state/model.js" */
/** @typedef {import("../../sdk/calls/index.js").JoinOptions & {conv: string, serial: number}} Request */

export class CallRequests extends Observable {
  #serial = 0;
  /** @type {Request | null} what the user last asked for, until its panel closes */
  current = null;
  /** Whether the current request has failed, so that its panel only explains why. */
  failed = false;

  /** Joins or starts a call, and leaves any other one. @param {string} conv @param {import("../../sdk/calls/index.js").JoinOptions} options */
  join(conv, options) {
    this.current = { ...options, conv, serial: ++this.#serial };
    this.failed = false;
    this.changed();
  }

  fail() {
    this.failed = true;
    this.changed();
  }

  close() {
    this.current = null;
    this.changed();
  }

  /** Returns whether this tab is in a conversation's call, or about to be. @param {string} conv */
  isIn(conv) {
    return this.current?.conv === conv && !this.failed;
  }
}

/** @type {WeakMap<Model, CallRequests>} */
const all = new WeakMap();

/** @param {Model} model */
export function callRequestsOf(model) {
  if (!all.has(model)) all.set(model, new CallRequests());
  return /** @type {CallRequests} */ (all.get(model));
}
