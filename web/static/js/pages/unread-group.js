// One conversation on the page of unread messages.
import { html, useLayoutEffect, useMemo, useRef, useState } from "../ui/view.js";
import { threadOf } from "../../sdk/message.js";
import { isUnseen } from "../../sdk/notify.js";
import { mentionsUser } from "../../sdk/reading.js";
import { markConversationsRead } from "../../sdk/state/mark-read.js";
import { markThread } from "../../sdk/threads.js";
import { errorText } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { RoomAvatar } from "../list/conversation-row.js";
import { useRowChanges } from "../list/row-cache.js";
import { useMessages } from "../messages/use-messages.js";
import { addressOf } from "../shell/links.js";
import { Icon } from "../ui/icons.js";
import { Problem } from "./page.js";
import { useUnread } from "./use-unread.js";

/** @import { Noted } from "../../sdk/state/entries.js" */
/**
 * @typedef {object} Props
 * @property {import("../state/model.js").Model} model
 * @property {import("../state/room.js").Room} room
 * @property {(address: string) => void} open
 * @property {(dialog: object) => void} onDialog
 */

const messagesFirst = 10;
const messagesMore = 40;
const messagesMax = 90; // the rest is read in the conversation

/**
 * The page has no composer, so replying and editing continue in the conversation.
 * @param {Props & {entries: Noted[], quoted: Noted[], inThread?: boolean}} props
 */
function Messages({ model, room, open, onDialog, entries, quoted, inThread }) {
  const jump = (seq) => open(addressOf(room.id, seq));
  const openThread = (item) => open(addressOf(room.id, "thread", threadOf(item) || item.seq));
  const compose = (action) => (item) => {
    (item.only ? room.threadDraft(threadOf(item)) : room.draft)[action](item);
    jump(item.seq);
  };
  const draft = useMemo(() => ({ quote: compose("quote"), startEdit: compose("startEdit") }), [room]);
  const { arrange, render, version, over } = useMessages({ model, room, draft, jump, openThread, quoted, onDialog });
  const threadLink = (item) => html`<li key="thread ${item.seq}" class="thread-link">
    <button class="btn bare s" onClick=${() => openThread(item)}><${Icon} name="thread" s />${t("unread.openThread")}</button></li>`;
  const row = (item, i, all) => [render(item, all[i - 1], all[i + 1]), inThread && i === all.length - 1 && threadLink(item)];
  return [useMemo(() => html`<ol class="col">${arrange(entries, []).map(row)}</ol>`, [entries, version]), over];
}

/** Scrolls back to the first messages of a group, which move out of sight when a tall group before it is removed. @param {any} group */
function revealStart(group) {
  const scroller = group?.contains(document.activeElement) && group.closest(".scroll");
  if (scroller && group.getBoundingClientRect().top < scroller.getBoundingClientRect().top) group.scrollIntoView();
}

/**
 * Marks the shown replies as read, and as many messages as the heading counts. If one that is not shown mentions the user, it stops after
 * the shown ones, so that the next ones appear.
 * @param {Props["model"]} model @param {Pick<import("./use-unread.js").Unread, "row" | "messages" | "threads">} unread
 */
async function markShown({ client }, { row, messages, threads }) {
  const shownMentions = messages.filter((message) => isUnseen(row, message.seq) && mentionsUser(client, message)).length;
  const hidesMention = shownMentions < (row.mentions ?? 0);
  const head = hidesMention ? (messages.at(-1)?.seq ?? row.read) : row.head;
  const marks = threads.map(({ upTo }) => markThread(client, row.conv, upTo, upTo));
  const [{ error }] = await Promise.all([markConversationsRead(client, [{ ...row, head, threads: 0 }]), ...marks]);
  if (error) throw error;
}

/** @param {Props} props */
export function UnreadGroup({ model, room, open, onDialog }) {
  useRowChanges(model, room);
  const [limit, setLimit] = useState(messagesFirst);
  const [unread, reload] = useUnread(model, room, limit);
  const [marking, setMarking] = useState({ busy: false, error: "" });
  const title = model.title(room);
  const locked = room.private && model.privacy?.locked;
  const busy = marking.busy || !(unread || locked);
  const successor = useRef();
  useLayoutEffect(() => () => queueMicrotask(() => revealStart(successor.current)), []); // once this group has left the page
  const markRead = async ({ currentTarget: button }) => {
    if (busy) return;
    const group = button.closest("[data-item]");
    successor.current = group.nextElementSibling;
    const next = (successor.current ?? group.previousElementSibling)?.querySelector(".mark-read");
    (next ?? group.closest(".main-page").querySelector("h2")).focus({ preventScroll: true });
    setMarking({ busy: true, error: "" });
    const error = await markShown(model, (!locked && unread) || { row: room.row, messages: [], threads: [] }).then(() => "", errorText);
    setMarking({ busy: false, error });
  };
  const openRoom = () => open(addressOf(room.id));
  const list = (entries, inThread) =>
    entries.length > 0 && html`<${Messages} ...${{ model, room, open, onDialog, entries, inThread }} quoted=${unread?.quoted} />`;
  const content = () => {
    if (locked) return html`<p class="soft pad">${t("unread.locked")}</p>`;
    if (!unread) return html`<p class="soft pad">${t("common.loading")}</p>`;
    const { messages, threads: replies, more, error } = unread;
    const shown = messages.length + replies.length;
    return html`<${Problem} text=${error} onRetry=${reload} />${list(messages)}
      ${replies.some(({ entries }) => entries.length) && html`<h4>${t("conversation.newReplies")}</h4>`}${replies.map(({ entries }) => list(entries, true))}
      ${(more || !shown) && html`<footer>
        ${shown > 0 && limit < messagesMax &&
          html`<button class="btn bare s" onClick=${() => setLimit(limit + messagesMore)}>${t("common.showMore")}</button>`}
        <button class="btn bare s" onClick=${openRoom}>${t("unread.openConversation")}</button></footer>`}`;
  };
  const { unread: count, threads } = room.row;
  const summary = count ? t("list.unreadCount", { count }) : threads ? t("list.newThreadReplies") : t("list.markedUnread");
  return html`<li data-item=${room.id} data-conv=${room.id} aria-busy=${busy}>
    <header><h3 class="grow"><button class="unread-title" onClick=${openRoom}><${RoomAvatar} model=${model} room=${room} size="xs" />
        <b class="cut" dir="auto" translate="no">${title}</b><small class="soft cut">${summary}</small>
        ${room.private && html`<${Icon} name="lock" s label=${t("common.encrypted")} />`}
        ${room.muted && html`<${Icon} name="mute" s label=${t("list.muted")} />`}</button></h3>
      <button class="btn bare s mark-read" aria-disabled=${busy} onClick=${markRead}><${Icon} name="check" s />
        <span class="sr mark-read-label">${t("notifications.markRead")}</span><span class="sr" translate="no">: ${title}</span></button></header>
    <${Problem} text=${marking.error} />${content()}</li>`;
}
