// The buttons that float above the messages and lead to unread messages, unread replies or the latest message.
import { html } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { count } from "../lib/format.js";
import { Icon } from "../ui/icons.js";

/** @param {{newCount: number, onClick: () => void}} props `newCount` messages have arrived since the user scrolled up */
export const JumpToLatest = ({ newCount, onClick }) =>
  html`<button class="jump" onClick=${onClick} aria-label=${t("conversation.jumpToLatest")} title=${t("conversation.jumpToLatestHint")}>
    ${newCount > 0 && html`<span class="badge">${count(newCount)}</span>`}<${Icon} name="down" /></button>`;

/** @param {{room: import("../state/room.js").Room, at: {current: any}}} props */
export function JumpToUnread({ room, at }) {
  const markRead = t("conversation.markAllRead");
  return html`<div class="jumpup"><button onClick=${() => at.current.go(room.unreadFrom?.seq, true)}>
      <${Icon} name="up" s />${t("conversation.newCount", { count: room.unreadFrom?.count })}</button>
    <button aria-label=${markRead} title=${markRead} onClick=${() => room.readAll()}><${Icon} name="check" s /></button></div>`;
}

/** @param {{onClick: () => void}} props */
export const JumpToReplies = ({ onClick }) =>
  html`<div class="jumpup"><button onClick=${onClick}><${Icon} name="thread" s />${t("conversation.newReplies")}</button></div>`;
