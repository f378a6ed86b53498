import { html } from "../ui/view.js";
import { copy } from "../lib/clipboard.js";
import { failures } from "./use-messages.js";

/**
 * Returns the text for an error, and whether sending the message again can help.
 * @param {{code: string, message: string}} [error]
 */
function explain(error) {
  const reason = error?.code === "forbidden" && error.message.match(/^message rejected: (.+)/)?.[1]; // from the before-send webhook
  if (reason) return [reason, false];
  // The server stores a rejection without its reason, which is lost if the first response did not arrive.
  const unexplained = error?.code === "forbidden" && error.message.startsWith("an earlier request");
  return (!unexplained && failures[error?.code]) || ["Not sent.", true];
}

/**
 * Explains why a message was not sent, and offers to retry or delete it.
 * @param {{item: any, room: {model: import("../state/model.js").Model, conversation: import("../state/room.js").Room}}} props
 */
export function SendFailure({ item, room: { model, conversation } }) {
  const [why, retryable] = explain(item.error);
  const retry = () => {
    conversation.discarded(item.id);
    model.client.retry(item.id);
  };
  const discard = () => model.client.discard(item.id) && conversation.discarded(item.id);
  return html`<p class="why"><span dir="auto">${why}</span><span>
    ${retryable && html`<button class="btn bare s" onClick=${retry}>Try again</button>`}
    <button class="btn bare s" onClick=${() => copy(item.text)}>Copy text</button>
    <button class="btn bare s bad" onClick=${discard}>Delete</button></span></p>`;
}
