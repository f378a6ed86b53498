// The conversations of the user.
import { html, useEffect, useMemo, useRef, useState } from "../ui/view.js";
import { accountMay } from "../../sdk/state/grants.js";
import { Encryption } from "../encryption/loader.js";
import { t } from "../i18n/translate.js";
import { useChanges } from "../lib/observable.js";
import { useTabState } from "../lib/tab-state.js";
import { Install } from "../pwa/installable.js";
import { keyName } from "../shell/keyboard.js";
import { Avatar } from "../ui/avatar.js";
import { IconButton } from "../ui/icon-button.js";
import { Icon } from "../ui/icons.js";
import { lazy } from "../ui/lazy.js";
import { ConversationRow } from "./conversation-row.js";
import { useRowCache } from "./row-cache.js";
import { isUnread } from "./sections.js";
import { Sidebar } from "./sidebar.js";
import { Views } from "./views.js";

/** @import { Model } from "../state/model.js" */
/** @import { Room } from "../state/room.js" */
/** @typedef {ReturnType<typeof overviewOf>} Overview */

export const FirstSteps = lazy(() => import("./first-steps.js"), "FirstSteps", "idle");
const ListKeys = lazy(() => import("./list-keys.js"), "ListKeys", "idle");
const ListFooter = lazy(() => import("./list-footer.js"), "ListFooter", "idle");
const QuickSwitcher = lazy(() => import("../search/quick-switcher.js"), "QuickSwitcher", "idle");
const ReportsNotice = lazy(() => import("../moderation/reports-notice.js"), "ReportsNotice", "idle");
const ScheduledEntry = lazy(() => import("../scheduled/buttons.js"), "ScheduledEntry", "idle");

const rowsMore = 60;
const roomyMax = 15; // conversations; with more, the sidebar gives up its spacing
const revealedMax = 300; // rows that are rendered only to reach the open conversation
// The list of recent conversations keeps its order for a pointer that moves, but not for one that was left lying there.
const holdAfterMove = 2000; // ms
const holdAfterLeave = 1000; // ms

const statusTexts = {
  offline: t("connection.offline"),
  reconnecting: t("connection.reconnecting"),
  readonly: t("connection.readOnly"),
  invalid: t("connection.disconnected"),
};

/** Separates the archived conversations from the others, and finds out where something is unread. @param {Model} model */
function overviewOf(model) {
  const all = model.listWithArchived();
  const isArchived = ({ row }) => row.archived || row.channel_archived;
  const mentionsUser = ({ row }) => row.mentioned && row.unread > 0;
  const unread = model.list().filter(({ row }) => row.unread > 0 || row.threads || row.answer || row.marked_unread);
  return {
    active: all.filter((room) => !isArchived(room) || mentionsUser(room)), // archiving must not hide a mention
    archived: all.filter(isArchived),
    anyUnread: unread.length > 0, // even if it is muted
    archivedUnread: unread.some((room) => isArchived(room) && isUnread(model, room)),
  };
}

export function ConversationList({ model, open, place, view, withViews, go, tell }) {
  useChanges(model, model.people, model.status);
  const [query, setQuery] = useTabState("query", "");
  const [archive, setArchive] = useState(false);
  const area = useRef();
  const [pointing, setPointing] = useState(false);
  const aim = () => model.hold(holdAfterMove);
  const point = (inside) => () => {
    setPointing(inside);
    model.hold(inside ? holdAfterMove : holdAfterLeave);
  };
  const overview = useMemo(() => overviewOf(model), [model.list(), model.version, model.people.version]);
  const rooms = archive ? overview.archived : overview.active;
  const sidebar = model.layout === "sidebar";
  useRevealOpen(area, open);
  const content = () => {
    if (query.trim()) return html`<${QuickSwitcher} model=${model} query=${query} setQuery=${setQuery} open=${open} go=${go} />`;
    if (rooms.length) return html`<${sidebar ? Sidebar : RecentList} ...${{ model, rooms, open, go, pointing }} filtered=${archive} />`;
    model.rows = [];
    if (archive || overview.archived.length) return html`<div class="void"><p>${archive ? t("list.noArchived") : t("list.allArchived")}</p></div>`;
    if (!model.loaded) return html`<${Skeleton} />`;
    return html`<div class="void"><h2>${t("list.empty")}</h2><div class="slim"><${FirstSteps} model=${model} tell=${tell} /></div></div>`;
  };

  return html`<nav class=${sidebar ? "list sidebar" : "list"} aria-label=${t("list.label")} ref=${area} data-dense=${overview.active.length > roomyMax}
    onPointerMove=${point(true)} onPointerDown=${point(true)} onPointerLeave=${point(false)} onFocusIn=${aim} onFocusOut=${aim}>
    <${Bar} model=${model} tell=${tell} /><${ListKeys} list=${area} content=${[rooms, place, withViews, pointing, model.status.now]}
      query=${query} setQuery=${setQuery} />
    <div class="top">
      <label class="seek"><${Icon} name="search" s />
        <input type="search" placeholder=${t("common.search")} aria-label=${t("list.searchLabel")}
          value=${query} onInput=${(event) => setQuery(event.target.value)} />
        <kbd dir="ltr">${keyName("Ctrl")} K</kbd></label>
      ${withViews && html`<${Views} model=${model} current=${view} go=${go} />`}
      ${archive && html`<h3 class="entries"><${IconButton} icon="back" s label=${t("common.back")} onClick=${() => setArchive(false)} />
        ${t("list.filterArchived")}</h3>`}
      ${!model.session.stored && html`<p class="note">${t("list.storageBlocked")}</p>`}
    </div>
    ${content()}${model.privacy?.inUse && html`<${Encryption} part="AccountBanners" model=${model} />`}
    <${ReportsNotice} model=${model} /><${Install} model=${model} /><${ScheduledEntry} model=${model} />
    <${ListFooter} model=${model} overview=${overview} archive=${archive} onArchive=${setArchive} tell=${tell} /></nav>`;
}

/**
 * Scrolls to the row of the open conversation. The one with which the page starts must not push what is meant for the user out of view.
 * @param {{current: HTMLElement}} area @param {Room | null} open
 */
function useRevealOpen(area, open) {
  const first = useRef();
  useEffect(() => {
    if (!open) return;
    first.current = first.current === undefined || first.current === open ? open : null;
    if (first.current && area.current.querySelector("[data-addressed]")) return;
    area.current.querySelector(".conversations [aria-current]")?.scrollIntoView({ block: "nearest" });
  }, [open, open?.listed]);
}

/** The list layout, which renders more rows as the user scrolls. @param {{model: Model, rooms: Room[], open: Room | null, go: (path: string) => void}} props */
function RecentList({ model, rooms, open, go }) {
  const [scrolledTo, setScrolledTo] = useState(rowsMore);
  const openAt = open ? rooms.indexOf(open) : 0;
  const shown = Math.max(scrolledTo, openAt < revealedMax ? openAt + 1 : 0);
  const onScroll = ({ target }) => {
    if (target.scrollHeight - target.scrollTop < 3 * target.clientHeight) setScrolledTo(Math.min(rooms.length, shown) + rowsMore);
  };
  const row = useRowCache(model, (room, isOpen) =>
    html`<${ConversationRow} key=${room.id} model=${model} room=${room} open=${isOpen} go=${go} tabindex="-1" />`);
  model.rows = rooms;
  return html`<ul class="scroll conversations" role="list" onScroll=${onScroll}>${rooms.slice(0, shown).map((room) => row(room, room === open))}</ul>`;
}

/** Shows the user's own status, so that they do not forget to end it. @param {{model: Model, onClick: () => void}} props */
function StatusButton({ model, onClick }) {
  const status = model.people.status(model.me);
  const emoji = status && model.people.profile(model.me)?.status?.emoji;
  return html`<button class=${status ? "tool own-status on" : "tool own-status"} aria-label=${t("settings.availability")} aria-description=${status || null}
    title=${status || t("settings.availability")} onClick=${onClick}>
    ${emoji ? html`<span class="cut">${emoji}</span>` : html`<${Icon} name="smile" />`}</button>`;
}

function Bar({ model, tell }) {
  const name = model.people.name(model.me);
  const status = statusTexts[model.status.now];
  const { name: workspace, logo } = model.workspace;
  const me = html`<button class="meb" title=${t("common.settings")} onClick=${() => tell("settings")}>
    <${Avatar} id=${model.me} name=${name} size="s" /><span class="sr">${t("common.settings")}</span></button>`;
  return html`<header class="bar">
    ${logo ? html`<img class="logo" src=${logo} alt="" />` : me}
    <div class="grow"><h2 class="cut" dir="auto" translate="no">${workspace || name}</h2>${status && html`<p class="soft">${status}</p>`}</div>
    <${StatusButton} model=${model} onClick=${() => tell("status")} />
    ${accountMay(model.client).browse && html`<${IconButton} icon="hash" label=${t("channels.browse")} onClick=${() => tell("browse")} />`}
    <${IconButton} icon="compose" label=${t("list.newConversation")} onClick=${() => tell("create")} />${logo && me}</header>`;
}

export const Skeleton = () =>
  html`<ul class="ghosts" aria-busy="true" aria-label=${t("common.loading")}>${Array(7).fill(html`<li><i></i><span><b></b><b></b></span></li>`)}</ul>`;
