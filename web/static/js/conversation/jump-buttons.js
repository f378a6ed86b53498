// The buttons around the messages that lead to unread messages, unread replies or the latest message.
import { html } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { count } from "../lib/format.js";
import { Icon } from "../ui/icons.js";

/** @param {{newCount: number, onClick: () => void}} props `newCount` messages have arrived since the user scrolled up */
export const JumpToLatest = ({ newCount, onClick }) =>
  html`<button class="jump" onClick=${onClick} aria-label=${t("conversation.jumpToLatest")} title=${t("conversation.jumpToLatestHint")}>
    ${newCount > 0 && html`<span class="badge">${count(newCount)}</span>`}<${Icon} name="down" /></button>`;

/**
 * Leads back to the unread messages that the user has passed, or marks them as read.
 * @param {{reads: import("../../sdk/state/read-state.js").ReadState, mentioned?: boolean, at: {current: any}}} props
 */
export function JumpToUnread({ reads, mentioned, at }) {
  const markRead = t("notifications.markRead");
  const goBack = () => {
    reads.from = reads.unread;
    at.current.go(reads.from.seq, true);
  };
  const label = reads.more ? t("conversation.newReplies") : t("conversation.newCount", { count: reads.count });
  return reads.count > 0 && html`<div class="jumpup"><button onClick=${goBack}>
      <${Icon} name="up" s />${label}${mentioned && html`<${Icon} name="at" s label=${t("list.mentioned")} />`}
    </button><button aria-label=${markRead} title=${markRead} onClick=${() => reads.markAll()}><${Icon} name="check" s /></button></div>`;
}

/** It has a line of its own, so that it covers no message. @param {{onClick: () => void}} props */
export const JumpToReplies = ({ onClick }) =>
  html`<div class="jumpup to-replies"><button onClick=${onClick}><${Icon} name="thread" s />${t("conversation.newReplies")}</button></div>`;
