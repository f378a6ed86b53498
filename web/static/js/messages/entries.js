// How the page reads messages and their notes.

import { structureOf } from "../../sdk/index.js";
import { callText } from "../calls/message-text.js";

const converted = new WeakMap();

/**
 * Returns unsent messages in the shape of entries. An unchanged list or message gives the same object.
 * @param {readonly object[]} unsent @param {string} sender
 */
export function asEntries(unsent, sender) {
  const once = (key, make) => converted.get(key) ?? converted.set(key, make()).get(key);
  return once(unsent, () => unsent.map((message) => once(message, () => ({ ...message, type: "message", sender }))));
}

/** Returns the current text of a message. */
export function textOf(message) {
  const text = message.note?.text ?? message.text ?? "";
  return callText(message, text) ?? text;
}

export const typeOf = ({ content_type, note }) => note?.content_type ?? content_type;
/** Whether a message is being streamed, or was interrupted before its end. */
export const isUnfinished = (message) => (message.note?.edited ? message.note : structureOf(message)).more;
/** The preview of a link that a message has now. It has no url once it was taken away. */
export const previewOf = (message) => message.note?.preview ?? structureOf(message).preview;
