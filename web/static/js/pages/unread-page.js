// All unread messages, grouped by conversation. Looking at them here does not mark them as read.
import { html, useLayoutEffect, useRef, useState } from "../ui/view.js";
import { hasUnread } from "../../sdk/state/mark-read.js";
import { t } from "../i18n/translate.js";
import { useRowCache } from "../list/row-cache.js";
import { isAddressed, isUnread } from "../list/sections.js";
import { dialogs } from "../messages/use-messages.js";
import { memoryOf } from "./memory.js";
import { EmptyPage, Page } from "./page.js";
import { UnreadGroup } from "./unread-group.js";
import { useStableOrder } from "./use-stable-order.js";

const groupsMore = 10; // conversations whose messages are loaded at a time

/** @param {import("./page.js").PageProps} props */
export function UnreadPage({ model, place, go, open, tell }) {
  const memory = memoryOf(model);
  const [extent, setExtent] = useState((place.returned && memory.unread) || { groups: groupsMore, muted: false });
  memory.unread = extent;
  const [dialog, setDialog] = useState(null); // outlives its conversation's group, which another device can remove by reading it
  const all = model.list().filter(({ row }) => hasUnread(row));
  const wanted = extent.muted ? all : all.filter((room) => isUnread(model, room));
  const rooms = useStableOrder([...wanted.filter(isAddressed), ...wanted], ({ id }) => id, { hold: true }); // what is meant for the user comes first
  const group = useRowCache(model, (room) => html`<${UnreadGroup} key=${room.id} model=${model} room=${room} open=${open}
    onDialog=${(opened) => setDialog({ ...opened, room })} />`);
  // Each conversation that is marked would make room for another one, whose messages would be loaded only to disappear.
  const marking = memory.markingAll && !model.status.interrupted;
  const list = useRef();
  const firstAdded = useRef();
  useLayoutEffect(() => list.current?.children[firstAdded.current]?.querySelector("button").focus(), [extent]);
  const more = () => {
    const muted = extent.muted || rooms.length <= extent.groups;
    const onClick = () => {
      firstAdded.current = Math.min(extent.groups, rooms.length);
      setExtent({ groups: firstAdded.current + groupsMore, muted });
    };
    return html`<button class="btn bare" onClick=${onClick}>
      ${muted === extent.muted ? t("common.showMore") : t("unread.showMuted", { number: all.length - rooms.length })}</button>`;
  };
  const action = all.length > 0 &&
    html`<button class="btn s" aria-keyshortcuts="Shift+Escape" onClick=${() => tell("readAll")}>${t("unread.markAll")}</button>`;
  return html`<${Page} model=${model} place=${place} title=${t("list.filterUnread")} action=${action} onClose=${() => go("/")}>
    ${rooms.length
      ? html`<ol class="unread-groups" ref=${list}>${!marking && rooms.slice(0, extent.groups).map((room) => group(room, false))}</ol>`
      : html`<${EmptyPage} icon="check" text=${model.loaded || model.status.interrupted ? t("list.noUnread") : t("common.loading")} />`}
    ${!marking && all.length > Math.min(rooms.length, extent.groups) && more()}
    ${dialog && html`<div key="${dialog.kind} ${dialog.room.id} ${dialog.item.seq}" data-conv=${dialog.room.id}>
      <${dialogs[dialog.kind]} ...${dialog} model=${model} log=${dialog.room.log} onClose=${() => setDialog(null)} /></div>`}<//>`;
}
