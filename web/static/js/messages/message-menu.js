// What can be done with a message, in its menu and by single keys.
import { html, useLayoutEffect, useRef, useState } from "../ui/view.js";
import { writtenAt } from "../../sdk/index.js";
import { mayBan, permissionsOf } from "../../sdk/access.js";
import { offeredActions } from "../../sdk/messages/actions.js";
import { grantsOf } from "../../sdk/state/grants.js";
import { messageOf } from "../../sdk/state/snapshot.js";
import { copy } from "../../sdk/clipboard.js";
import { isErased } from "../../sdk/state/entries.js";
import { markUnread } from "../conversation/unread-mark.js";
import { countPick, favorites } from "../emoji/custom.js";
import { viewOf } from "../emoji/picker.js";
import { isolated, t } from "../i18n/translate.js";
import { exactTime, listOf } from "../lib/format.js";
import { showProfile } from "../people/profile-cards.js";
import { scheduledOf } from "../scheduled/store.js";
import { addressOf } from "../shell/links.js";
import { IconButton } from "../ui/icon-button.js";
import { Menu } from "../ui/menu.js";
import { textOf } from "./entries.js";

const edge = 16; // pixels, which include a scrollbar
const quickReactions = 3;

/**
 * A workspace with channels replies in threads, and a messenger by quoting.
 * @template T @param {{hasChannels: boolean}} model @param {T} quote @param {T} thread
 */
const inReplyOrder = ({ hasChannels }, quote, thread) => (hasChannels ? [thread, quote] : [quote, thread]);

// common is what use-messages.js says that all messages of a conversation have in common.
function changesOf(item, { model, conversation: room, draft, openThread, openDialog, pinned: isPinned, failed }) {
  const may = permissionsOf(grantsOf(model.client).getSnapshot(), room);
  const offered = new Set(offeredActions(messageOf(item), may, model.me));
  const pinned = isPinned(item);
  const quote = offered.has("quote") && { icon: "reply", text: t("messages.reply"), key: "R", run: () => draft.quote(item) };
  const thread = offered.has("thread") && openThread && { icon: "thread", text: t("messages.replyInThread"), key: "T", run: () => openThread(item) };
  return [
    ...inReplyOrder(model, quote, thread),
    offered.has("edit") && { icon: "edit", text: t("common.edit"), key: "E", run: () => draft.startEdit(item) },
    !model.embedded && { icon: "forward", text: t("messages.forward"), key: "F", run: () => openDialog("forward", item) },
    !model.embedded && !room.saved && !room.private &&
      { icon: "bookmark", text: t("messages.save"), key: "S", run: () => openDialog("save", item) },
    !model.embedded && {
      icon: "clock", text: t("scheduled.remindMe"),
      run: () => scheduledOf(model).open({ kind: "edit", item: { kind: "reminder", conv: room.id, target: item.seq } }),
    },
    item.note?.reactions?.length &&
      { icon: "users", text: t("messages.viewReactions"), run: () => openDialog("reactions", item) },
    may.pin &&
      { icon: "pin", text: pinned ? t("messages.unpin") : t("messages.pin"), key: "P", run: () => model.client.pin(room.id, item.seq, !pinned).catch(failed) },
    offered.has("delete") &&
      { icon: "trash", text: t("messages.delete"), key: "Delete", bad: true, run: () => openDialog("delete", item) },
    offered.has("report") && { icon: "flag", text: t("messages.report"), run: () => openDialog("report", item) },
    !model.embedded && mayBan(model.me, room, item.sender) &&
      { icon: "ban", text: t("messages.banSender"), bad: true, run: () => openDialog("ban", item) },
  ];
}

function actionsOf(item, common) {
  const { me, conversation: room, leave, failed } = common;
  const { embedded } = common.model;
  return [
    ...(item.seq && !isErased(item) ? changesOf(item, common) : []),
    leave && !embedded && !room.saved && !room.archived &&
      { icon: "dot", text: t("messages.markUnread"), key: "U", run: () => markUnread(common.model, room, item).then(leave, failed) },
    item.sender !== me && !embedded && { icon: "user", text: t("messages.viewProfile"), key: "I", run: () => showProfile(item.sender) },
    !isErased(item) && { icon: "copy", text: t("messages.copyText"), key: "C", run: () => copy(textOf(item)) },
    !embedded && { icon: "link", text: t("common.copyLink"), key: "L", run: () => copy(location.origin + addressOf(room.id, item.seq)) },
  ].filter(Boolean);
}

/** What a key does on a message, if anything. @param {string} key in lower case @returns {(() => unknown) | undefined} */
export const actionOf = (key, item, common) => actionsOf(item, common).find((action) => action.key?.toLowerCase() === key)?.run;

function readBy(item, { me, name, conversation: room }) {
  if (item.sender !== me || item.only || !room.receipts.size || room.direct) return "";
  const { readers } = room.deliveryOf(item.seq);
  const values = { read: readers.length, total: room.receipts.size, names: listOf(readers.map(name).map(isolated)) };
  return readers.length ? t("messages.readByNames", values) : t("messages.readBy", values);
}

// With `all` it has the actions, otherwise only the emoji to react with.
export const MessageMenu = ({ item, room: common, all, onEmoji, onClose }) =>
  html`<${Menu} label=${t("messages.numbered", { number: String(item.seq) })} verb="react" conv=${common.conv} onEmoji=${onEmoji} onClose=${onClose}
    actions=${all ? actionsOf(item, common) : []}
    foot=${[t("messages.numberAndTime", { number: item.seq, time: exactTime(writtenAt(item)) }), readBy(item, common)]} />`;

/** The user's most frequent reactions. @param {{conv: string, react: (emoji: string) => void}} props */
function QuickReactions({ conv, react }) {
  const [signs] = useState(() => favorites().filter((sign) => viewOf(sign, conv)).slice(0, quickReactions)); // a click must not reorder them
  const pick = (/** @type {string} */ sign) => {
    countPick(sign, conv);
    react(sign);
  };
  return signs.map((emoji) =>
    html`<button class="tool sign" aria-label=${t("emoji.reactWith", { emoji })} onClick=${() => pick(emoji)}>${viewOf(emoji, conv)}</button>`);
}

/** The buttons that appear on a message under the pointer or the keyboard focus. */
export function MessageToolbar({ item, menu, setMenu, react, common }) {
  const posts = react && common.conversation.mayPost;
  const bar = useRef();
  useLayoutEffect(() => {
    // A wide message leaves no room for the bar, which would make the timeline scroll sideways.
    const { left, right } = bar.current.getBoundingClientRect();
    const log = bar.current.closest(".log, .scroll").getBoundingClientRect();
    const shift = Math.max(0, log.left + edge - left) + Math.min(0, log.right - edge - right);
    if (shift) bar.current.style.translate = `${shift}px -8px`; // above the first line of text
  }, []);
  const opens = (name) => ({ expanded: menu === name, onClick: () => setMenu(menu ? null : name) });
  const quote = html`<${IconButton} icon="reply" label=${t("messages.reply")} hint="R" onClick=${() => common.draft.quote(item)} />`;
  const thread = common.openThread &&
    html`<${IconButton} icon="thread" label=${t("messages.replyInThread")} hint="T" onClick=${() => common.openThread(item)} />`;
  return html`<div class="acts" ref=${bar} role="toolbar" aria-label=${t("messages.numbered", { number: String(item.seq) })}>
    ${react && common.model.hasChannels && html`<${QuickReactions} conv=${common.conv} react=${react} />`}
    ${react && html`<${IconButton} icon="smile" label=${t("messages.react")} hint="+" ...${opens("react")} />`}
    ${posts && inReplyOrder(common.model, quote, thread)}
    <${IconButton} icon="more" label=${t("messages.more")} ...${opens("more")} /></div>`;
}
