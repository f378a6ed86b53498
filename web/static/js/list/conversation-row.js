// One conversation in the list.
import { html, useEffect, useRef, useState } from "../ui/view.js";
import { notifyOf, writtenAt } from "../../sdk/index.js";
import { plainLine } from "../../sdk/messages/blocks.js";
import { describeFiles } from "../attachments/describe.js";
import { visibilityOf } from "../channels/visibility.js";
import { rich, t } from "../i18n/translate.js";
import { cappedCount, shortTime } from "../lib/format.js";
import { inOneLine } from "../messages/markdown.js";
import { shortName } from "../people/names.js";
import { addressOf } from "../shell/links.js";
import { Avatar, DeliveryStatus } from "../ui/avatar.js";
import { Icon } from "../ui/icons.js";
import { lazy } from "../ui/lazy.js";
import { shownDraft, useRowChanges } from "./row-cache.js";
import { countOf, isUnread } from "./sections.js";

const RowDelivery = lazy(() => import("./row-delivery.js"), "RowDelivery", "idle");
const RowMenu = lazy(() => import("../notifications/conversation-menu.js"), "RowMenu", "idle");

const badgeMax = 999;

export function RoomAvatar({ model, room, size }) {
  if (room.saved) return html`<span class="face room g0 ${size}" aria-hidden="true"><${Icon} name="bookmark" /></span>`;
  return room.direct
    ? html`<${Avatar} id=${room.other} name=${model.title(room)} size=${size} presence=${model.dot(room.other)} />`
    : html`<${Avatar} id=${room.id} room size=${size} />`;
}

// The line below the name: a draft, else who is typing, else the last message.
function preview(model, room, last, open) {
  const { typing } = room;
  const draft = shownDraft(room);
  const short = (user) => html`<bdi translate="no">${shortName(model.people.name(user))}</bdi>`;
  // The text is passed in a list, which is not isolated, so that it determines the direction of the line.
  if (draft && !open) {
    const text = [plainLine(draft.text, "text/markdown") || describeFiles([...draft.uploads, ...draft.files])];
    return rich("list.draftPreview", { text, label: (label) => html`<bdi class="draft">${draft.root ? t("drafts.inThread") : label}</bdi>` });
  }
  if (typing.length) return html`<i class="typing">${rich("list.typing", { name: short(typing[0]) })}</i>`;
  if (last?.blocked) return html`<i>${t("thread.blockedMessage")}</i>`;
  if (last) {
    const text = [inOneLine(last) || (room.private && !last.type ? t("messages.encrypted") : "…")];
    if (last.sender === model.me) return rich("list.ownPreview", { text, label: (label) => html`<bdi>${label}</bdi>` });
    return room.direct ? text : rich("list.preview", { text, name: short(last.sender) });
  }
  if (room.lacksLast) return "\u00a0"; // it is being read
  return room.crowded ? t("common.memberCount", { count: room.size }) : t("conversation.empty");
}

/**
 * Returns the last message. While one that the row lacks is being read, the previous one stays.
 * @param {import("../state/model.js").Model} model @param {import("../state/room.js").Room} room
 */
function useLast(model, room) {
  const { lacksLast } = room;
  const loaded = useRef();
  if (!lacksLast) loaded.current = room.last;
  useEffect(() => void (lacksLast && room.loadLast().catch(() => {})), [lacksLast, room.row.head, model.status.now]); // the next change tries again
  return (lacksLast && !room.unsent.length && loaded.current?.type && loaded.current) || room.last;
}

/**
 * The one number of a row, for what is meant for the user. Other unread messages only make the row bold, which screen readers get as text.
 * @param {{model: import("../state/model.js").Model, room: import("../state/room.js").Room}} props
 */
export function UnreadBadge({ model, room }) {
  const { unread, marked_unread: marked, mentioned, answer } = room.row;
  const count = countOf(model, room);
  const label = [
    unread > 0 ? t("list.unreadCount", { count: unread }) : marked && t("list.markedUnread"),
    unread > 0 && mentioned && t("list.mentioned"),
    answer && t("list.newThreadReplies"),
  ].filter(Boolean).join(", ");
  if (!count && !marked) return label && html`<span class="sr">${label}</span>`;
  return html`<span class="badge" role="img" aria-label=${label}>${count > 0 && cappedCount(count, badgeMax)}</span>`;
}

export function ConversationRow({ model, room, open, go, tabindex }) {
  const [menu, setMenu] = useState(null); // "row" or "notify"
  useRowChanges(model, room);
  const last = useLast(model, room);
  const address = addressOf(room.id);
  const onClick = (event) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return; // a tab of its own
    event.preventDefault();
    go(address, {});
  };
  const onContextMenu = (event) => {
    event.preventDefault();
    if (!room.archived) setMenu("row");
  };
  const notify = room.muted ? "none" : notifyOf(room.row, model.groups);
  const { unread, pinned, time } = room.row;
  const visibility = visibilityOf(model, room);
  const title = model.title(room);
  const ticks = () => html`<${DeliveryStatus} state=${last.state ?? "sent"} />`;
  return html`<li><a class=${isUnread(model, room) ? "conv fresh" : "conv"} href=${address} aria-current=${open ? "page" : null} tabindex=${tabindex}
    onClick=${onClick} onContextMenu=${onContextMenu}>
    <${RoomAvatar} model=${model} room=${room} />
    <span class="line1">
      <b class="cut" dir="auto" translate="no">${title}</b>
      ${visibility && html`<${Icon} ...${visibility} s />`}
      ${room.private && html`<${Icon} name="lock" s label=${t("common.encrypted")} />`}
      ${room.row.call && html`<${Icon} name="call" s label=${t("calls.inProgress")} />`}
      ${notify === "none" && html`<${Icon} name="mute" s label=${t("list.muted")} />`}
      ${notify === "mentions" && room.row.notify === notify && html`<${Icon} name="at" s label=${t("list.mentionsOnly")} />`}
      <time class="num">${shortTime(last ? writtenAt(last) : time)}</time>
    </span>
    <span class="line2">
      ${last?.sender === model.me && (open || !room.draft.begun || last.state === "failed") &&
        (last.seq ? html`<${RowDelivery} key=${last.seq} room=${room} seq=${last.seq} fallback=${ticks()} />` : ticks())}
      <span class="cut" dir="auto">${room.archived ? t("list.archivedChannel") : preview(model, room, last, open)}</span>
      ${pinned && !unread && html`<${Icon} name="star" s label=${t("list.favorite")} />`}
      <${UnreadBadge} model=${model} room=${room} />
    </span></a>
    ${menu && html`<${RowMenu} model=${model} room=${room} open=${menu} onOpen=${setMenu} />`}</li>`;
}
