// The sidebar: the alternative to the list of recent conversations, with one line for each conversation and sections that keep their order.
import { html, useLayoutEffect, useMemo, useRef, useState } from "../ui/view.js";
import { notifyOf } from "../../sdk/index.js";
import { visibilityOf } from "../channels/visibility.js";
import { t } from "../i18n/translate.js";
import { addressOf, openHere } from "../shell/links.js";
import { DeliveryStatus } from "../ui/avatar.js";
import { IconButton } from "../ui/icon-button.js";
import { Icon } from "../ui/icons.js";
import { lazy } from "../ui/lazy.js";
import { RoomAvatar, UnreadBadge } from "./conversation-row.js";
import { shownDraft, useRowCache, useRowChanges } from "./row-cache.js";
import { arrange, isAddressed, isUnread, liftUnread } from "./sections.js";

/** @import { Model } from "../state/model.js" */
/** @import { Room } from "../state/room.js" */

const Menus = lazy(() => import("./sidebar-menus.js"), null, "idle");
const MoreUnread = lazy(() => import("./more-unread.js"), "MoreUnread", "idle");

const chevron = "M6 8l4 4 4-4";

/**
 * Returns whether the user is choosing a row, so that none may change its section. New messages still make their rows bold.
 * @param {Model} model @param {HTMLElement | undefined} list @param {boolean} pointing
 */
const isChoosing = (model, list, pointing) =>
  !!list && model.loaded && document.hasFocus() && (pointing || model.held || !!list.querySelector(":focus-visible, .menu"));

/** @param {{model: Model, rooms: Room[], open: Room | null, filtered: boolean, pointing: boolean}} props `pointing`: the pointer is on the sidebar */
export function Sidebar({ model, rooms, open, filtered, pointing }) {
  const [whole, setWhole] = useState([]);
  const [naming, setNaming] = useState(null); // the section to rename, or the conversation for a new one
  const list = useRef();
  const row = useRowCache(model, (room, isOpen) => html`<${Row} key=${room.id} model=${model} room=${room} open=${isOpen} onName=${setNaming} />`);
  const sorted = useMemo(() => new Map(), [row]); // any title may have changed
  const lifted = useRef(new Map());
  const choosing = isChoosing(model, list.current, pointing);
  const content = useMemo(() => {
    if (!choosing && !filtered) lifted.current = liftUnread(model, rooms, open, lifted.current);
    const arranged = arrange(model, rooms, open, { filtered, whole, sorted, lifted: filtered ? undefined : lifted.current });
    const sections = arranged.filter((s) => s.rows.length + s.omitted > 0 || (s.custom && !filtered));
    const movable = (/** @type {number} */ i) => (sections[i]?.fixed ? undefined : sections[i]);
    model.rows = sections.flatMap(({ rows }) => rows);
    return sections.map((section, i) => html`<div key=${section.id} data-section=${section.id}>
      <${Heading} model=${model} section=${section} above=${movable(i - 1)} below=${movable(i + 1)} filtered=${filtered} onName=${setNaming} />
      <ul>${section.rows.map((room) => row(room, room === open))}
        ${!section.closed && section.omitted > 0 &&
          html`<li><button class="conv" tabindex="-1" onClick=${() => setWhole([...whole, section.id])}>${t("common.showMore")}</button></li>`}</ul></div>`);
  }, [rooms, open, filtered, whole, row, choosing]);
  const focused = document.activeElement;
  useLayoutEffect(() => {
    const href = !focused?.isConnected && focused?.matches(".conv") && focused.getAttribute("href"); // its row has moved to another section
    if (href) list.current.querySelector(`[href="${CSS.escape(href)}"]`)?.focus({ preventScroll: true });
  }, [content]);
  const problem = model.sidebarSettings?.failure;
  return html`${problem && html`<p class="note bad" role="alert">${problem}</p>`}
    <${MoreUnread} list=${list} content=${content} direction="up" />
    <div class="scroll conversations sections" ref=${list}>${content}</div>
    <${MoreUnread} list=${list} content=${content} direction="down" />
    ${naming && html`<${Menus} part="SectionDialog" model=${model} ...${naming} onClose=${() => setNaming(null)} />`}`;
}

function Heading({ model, section, above, below, filtered, onName }) {
  const [menu, setMenu] = useState(false);
  const { name, custom, closed } = section;
  const toggle = () => Menus.load().then(({ toggleSection }) => toggleSection(model, section), () => setMenu(true)); // the menu explains the failure
  return html`<div class="section-head">
    <h3><button class=${closed && section.unread ? "fold fresh" : "fold"} aria-expanded=${!closed} disabled=${filtered} tabindex="-1" onClick=${toggle}>
      <${Icon} name=${chevron} s /><span class="cut" dir=${custom ? "auto" : null} translate=${custom ? "no" : null}>${name}</span>
      ${closed && section.unread && html`<i class="news" role="img" aria-label=${t("list.filterUnread")}></i>`}</button></h3>
    ${!section.fixed &&
      html`<${IconButton} icon="more" s tabindex="-1" label=${t("sidebar.sectionOptions", { name })} expanded=${menu} onClick=${() => setMenu(!menu)} />`}
    ${menu && html`<${Menus} part="SectionMenu" model=${model} section=${section} above=${above} below=${below} onName=${onName}
      onClose=${() => setMenu(false)} />`}</div>`;
}

function Row({ model, room, open, onName }) {
  const [menu, setMenu] = useState(null); // "row", "notify" or "move"
  useRowChanges(model, room);
  const title = model.title(room);
  const visibility = visibilityOf(model, room);
  const muted = room.muted || notifyOf(room.row, model.groups) === "none";
  const onContextMenu = (event) => {
    event.preventDefault();
    if (!room.archived) setMenu("row");
  };
  return html`<li><a class=${isUnread(model, room) ? "conv fresh" : "conv"} href=${addressOf(room.id)} aria-current=${open ? "page" : null}
      tabindex="-1" data-addressed=${isAddressed(room) || null} onClick=${openHere} onContextMenu=${onContextMenu}>
      ${visibility ? html`<${Icon} ...${visibility} />` : html`<${RoomAvatar} model=${model} room=${room} size="xs" />`}
      <span class="cut grow" dir="auto" translate="no" title=${title}>${title}</span>
      ${room.private && html`<${Icon} name="lock" s label=${t("common.encrypted")} />`}
      ${room.row.call && html`<${Icon} name="call" s label=${t("calls.inProgress")} />`}
      ${!open && shownDraft(room) && html`<${Icon} name="edit" s label=${t("sidebar.draft")} />`}
      ${room.failed && html`<${DeliveryStatus} state="failed" />`}
      ${muted && html`<${Icon} name="mute" s label=${t("list.muted")} />`}
      <${UnreadBadge} model=${model} room=${room} /></a>
    ${!room.archived && html`<${IconButton} icon="more" s tabindex="-1" label=${t("sidebar.chatOptions", { name: title })}
      expanded=${!!menu} onClick=${() => setMenu(menu ? null : "row")} />`}
    ${menu && html`<${Menus} part="SidebarRowMenu" model=${model} room=${room} open=${menu} onOpen=${setMenu} onName=${onName} />`}</li>`;
}
