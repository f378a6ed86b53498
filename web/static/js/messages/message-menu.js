// What can be done with a message, in its menu and by single keys.
import { html } from "../ui/view.js";
import { structureOf } from "../../sdk/index.js";
import { copy } from "../lib/clipboard.js";
import { count, exactTime } from "../lib/format.js";
import { mayBan } from "../moderation/rules.js";
import { isolated } from "../people/names.js";
import { showProfile } from "../people/profile-cards.js";
import { addressOf } from "../shell/links.js";
import { IconButton } from "../ui/icon-button.js";
import { Menu } from "../ui/menu.js";
import { isErased, textOf } from "./entries.js";

// common is what use-messages.js says that all messages of a conversation have in common.
function changesOf(item, { model, conversation: room, draft, writable, openThread, openDialog, pinned: isPinned, failed }) {
  const own = item.sender === model.me;
  const manages = writable && (room.direct || ["admin", "owner"].includes(room.info?.role));
  const posts = writable && room.mayPost;
  const pinned = isPinned(item);
  return [
    posts && { icon: "reply", text: "Reply", key: "R", run: () => draft.answer(item) },
    posts && openThread && { icon: "thread", text: "Reply in thread", key: "T", run: () => openThread(item) },
    posts && own && !structureOf(item).forward && { icon: "edit", text: "Edit", key: "E", run: () => draft.change(item) },
    model.has("forward") && { icon: "forward", text: "Forward…", key: "F", run: () => openDialog("forward", item) },
    model.has("saved") && !room.saved && !room.private &&
      { icon: "bookmark", text: "Save for me", key: "S", run: () => openDialog("save", item) },
    model.has("reactions") && item.note?.reactions?.length && { icon: "users", text: "Who reacted", run: () => openDialog("reactions", item) },
    manages && { icon: "pin", text: pinned ? "Unpin" : "Pin for all", key: "P", run: () => model.client.pin(room.id, item.seq, !pinned).catch(failed) },
    (own || (manages && !room.direct)) && { icon: "trash", text: "Delete for everyone", key: "Delete", bad: true, run: () => openDialog("delete", item) },
    !own && !room.private && model.has("reports") && { icon: "flag", text: "Report…", run: () => openDialog("report", item) },
    mayBan(model, room, item.sender) && { icon: "ban", text: "Ban sender…", bad: true, run: () => openDialog("ban", item) },
  ];
}

function actionsOf(item, common) {
  const { me, conversation: room, leave, failed } = common;
  return [
    ...(room.lively && item.seq && !isErased(item) ? changesOf(item, common) : []),
    leave && !room.saved && { icon: "dot", text: "Mark unread", key: "U", run: () => room.set({ marked_unread: true }).then(leave, failed) },
    item.sender !== me && { icon: "user", text: "About the sender", key: "I", run: () => showProfile(item.sender) },
    !isErased(item) && { icon: "copy", text: "Copy text", key: "C", run: () => copy(textOf(item)) },
    { icon: "link", text: "Copy link", key: "L", run: () => copy(location.origin + addressOf(room.id, item.seq)) },
  ].filter(Boolean);
}

/** What a key does on a message, if anything. @param {string} key in lower case @returns {(() => unknown) | undefined} */
export const actionOf = (key, item, common) => actionsOf(item, common).find((action) => action.key?.toLowerCase() === key)?.run;

function readBy(item, { me, name, conversation: room }) {
  if (item.sender !== me || item.only || !room.receipts.size || room.direct) return "";
  const readers = room.readers(item.seq);
  return `Read by ${readers.length} of ${room.receipts.size}${readers.length ? `: ${readers.map(name).map(isolated).join(", ")}` : ""}`;
}

// With `all` it has the actions, otherwise only the emoji to react with.
export const MessageMenu = ({ item, room: common, all, onEmoji, onClose }) =>
  html`<${Menu} label="Message ${item.seq}" verb="React with" onEmoji=${onEmoji} onClose=${onClose} actions=${all ? actionsOf(item, common) : []}
    foot=${[`Message ${count(item.seq)}, ${exactTime(item.time)}`, readBy(item, common)]} />`;

/** The buttons that appear on a message under the pointer or the keyboard focus. */
export function MessageToolbar({ item, menu, setMenu, react, reply }) {
  const opens = (name) => ({ expanded: menu === name, onClick: () => setMenu(menu ? null : name) });
  return html`<div class="acts" role="toolbar" aria-label="Message ${item.seq}">
    ${react && html`<${IconButton} icon="smile" label="React" hint="+" ...${opens("react")} />`}
    ${react && reply && html`<${IconButton} icon="reply" label="Reply" hint="R" onClick=${reply} />`}
    <${IconButton} icon="more" label="More" ...${opens("more")} /></div>`;
}
