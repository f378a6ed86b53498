// The links to the pages that span all conversations, each with the number of things that wait there. On a phone they are tabs.
import { html } from "../ui/view.js";
import { addressedTotalOf } from "../../sdk/notify.js";
import { t } from "../i18n/translate.js";
import { cappedCount } from "../lib/format.js";
import { Icon } from "../ui/icons.js";
import { countOf, isUnread } from "./sections.js";

/** @import { Model } from "../state/model.js" */
/** @import { Room } from "../state/room.js" */

const homeIcon = "M4 5h12M4 10h12M4 15h8";
const unreadIcon = "M9 5H4v11h11v-5M14 8a2 2 0 1 0 0-4 2 2 0 0 0 0 4z";
const countMax = 99;

/** @param {{model: Model, current?: string, go: (path: string) => void, tabs?: boolean}} props `current` is the page that is open */
export function Views({ model, current = "", go, tabs }) {
  const rooms = model.list();
  const sum = (/** @type {(room: Room) => number} */ numberIn) => rooms.reduce((total, room) => total + numberIn(room), 0);
  const views = [
    ...(tabs ? [{ view: "", icon: homeIcon, label: t("list.home"), count: sum((room) => countOf(model, room)) }] : []),
    { view: "unread", icon: unreadIcon, label: t("list.filterUnread"), fresh: rooms.some((room) => isUnread(model, room)) },
    { view: "threads", icon: "thread", label: t("list.filterThreads"), count: sum(({ row }) => row.threads || Number(!!row.answer)) },
    { view: "mentions", icon: "at", label: t("list.filterMentions"), count: addressedTotalOf(rooms.map(({ row }) => row)) },
  ];
  const link = ({ view, icon, label, count = 0, fresh = false }) => {
    const address = view ? `/#${view}` : "/";
    const onClick = (/** @type {MouseEvent} */ event) => {
      if (event.ctrlKey || event.metaKey || event.shiftKey) return; // a browser tab of its own
      event.preventDefault();
      go(address);
    };
    return html`<a key=${view} href=${address} class=${fresh || count ? "fresh" : null} tabindex=${tabs ? null : "-1"}
      aria-current=${view === current ? "page" : null} onClick=${onClick}>
      <${Icon} name=${icon} s=${!tabs} flip=${icon !== "at"} /><span class="cut">${label}</span>
      ${count > 0
        ? html`<span class="badge" role="img" aria-label=${t("list.unreadCount", { count })}>${cappedCount(count, countMax)}</span>`
        : fresh && html`<i class="news" role="img" aria-label=${t("list.newMessages")}></i>`}</a>`;
  };
  const links = views.map(link);
  return tabs ? html`<div class="views">${links}</div>` : html`<div class="entries views" role="toolbar" aria-label=${t("search.messages")}>${links}</div>`;
}
