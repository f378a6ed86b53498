// The ways into the dialogs from the composer and the conversation list.
import { html } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { count } from "../lib/format.js";
import { IconButton } from "../ui/icon-button.js";
import { Icon } from "../ui/icons.js";
import { needsAttention, scheduledOf, useScheduled } from "./store.js";

/** @typedef {{model: import("./store.js").Model, room: import("../state/room.js").Room}} Props */

/**
 * Schedules the composer's text. `compose` returns the message, and `target` is the message that it answers if the draft names none.
 * @param {Props & {draft: import("../../sdk/index.js").Draft, compose: () => any, target?: number, threadOnly?: boolean}} props
 */
export function ScheduleButton({ model, room, draft, compose, target, threadOnly }) {
  // Keys may change before an encrypted message is due, and uploads that no message uses expire.
  if (model.embedded || room.private || draft.edit || draft.files.length || draft.uploads.length) return null;
  const onClick = () => {
    const item = {
      ...compose(), kind: "message", conv: room.id, target: draft.reply?.seq ?? target, ...(threadOnly && { thread_only: true, everyone: undefined }),
    };
    const { text } = draft; // another device may replace it before the response arrives
    scheduledOf(model).open({ kind: "edit", item, onSaved: () => draft.text === text && draft.clear() });
  };
  return html`<${IconButton} icon="clock" label=${t("scheduled.scheduleMessage")} onClick=${onClick} />`;
}

/** Shows that the conversation has scheduled messages. @param {Props} props */
export function ScheduledHint({ model, room }) {
  const store = useScheduled(model);
  const waiting = store.items.filter(({ kind, conv, state }) => kind === "message" && conv === room.id && state !== "failed").length;
  return waiting > 0 && html`<p class="left" role="status"><button class="scheduled-link" onClick=${() => store.open({ kind: "list" })}>
    ${t("scheduled.inConversation", { number: count(waiting) })}</button></p>`;
}

/** @param {Pick<Props, "model">} props */
export function ScheduledEntry({ model }) {
  const store = useScheduled(model);
  const alerts = store.items.filter(needsAttention).length;
  return store.items.length > 0 && html`<button class="scheduled-entry" onClick=${() => store.open({ kind: "list" })}>
    <${Icon} name="clock" /><span class="grow cut">${t("scheduled.title")}</span>
    <span class=${alerts ? "badge" : "badge quiet"}>${count(alerts || store.items.length)}</span></button>`;
}
