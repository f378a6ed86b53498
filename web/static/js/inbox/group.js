// The unread mentions and replies of one conversation in the inbox, the oldest first.
import { html, useRef, useState } from "../ui/view.js";
import { contentOf, structureOf, writtenAt } from "../../sdk/index.js";
import { highlightsOf } from "../../sdk/messages/highlight.js";
import { addressedOf } from "../../sdk/notify.js";
import { userGroupsOf } from "../../sdk/state/user-groups.js";
import { errorText } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { since } from "../lib/format.js";
import { directionOfLine, inOneLine } from "../messages/markdown.js";
import { isBlocked } from "../notifications/news.js";
import { Problem } from "../pages/page.js";
import { addressOf } from "../shell/links.js";
import { IconButton } from "../ui/icon-button.js";
import { Icon } from "../ui/icons.js";
import { inOrder, isSeparable, lastOf, markAllItems } from "./items.js";

/** @import { Noted } from "../../sdk/state/entries.js" */
/** @import { PageProps } from "../pages/page.js" */
/** @import { Item } from "./items.js" */
/** @typedef {Pick<PageProps, "model" | "open" | "selected">} Shared */

const excerptLength = 200; // where `inOneLine` cuts
const visibleLength = 80; // characters of an excerpt that even a phone shows

/** `start` is the index in the text at which the excerpt begins. @param {{message: Noted, start?: number}} props */
export function Excerpt({ message, start = 0 }) {
  const line = inOneLine(message, start);
  return html`<span class="excerpt" dir=${directionOfLine(line)}>${start > 0 && "…"}${line}${line.length >= excerptLength && "…"}</span>`;
}

/** Returns where an excerpt must begin to show the mention of the user, after a few words. @param {PageProps["model"]} model @param {Noted} message */
function startOfExcerpt({ me, client, people }, message) {
  const { text, edited } = contentOf(message, message.note);
  const name = (/** @type {string} */ user) => people.name(user);
  const person = (/** @type {string} */ user) => ({ user, name: name(user) });
  const context = { me, members: new Set(), complete: false, groups: userGroupsOf(client).all, name, person };
  const from = highlightsOf(text, { ...structureOf(message), editedText: edited ? text : undefined }, context)
    .find((mention) => mention.me)?.from ?? 0;
  return from > visibleLength ? (text.slice(0, from).match(/(?<=\s)\S.{0,40}$/u)?.index ?? from) : 0;
}

/** @param {{model: PageProps["model"], message: Noted}} props */
const Message = ({ model, message }) => html`
  <span class="line"><b class="cut" dir="auto" translate="no">${model.people.name(message.sender)}</b>
    <time class="soft num">${since(writtenAt(message))}</time></span>
  ${isBlocked(model, message.sender)
    ? html`<i class="excerpt">${t("thread.blockedMessage")}</i>`
    : html`<${Excerpt} message=${message} start=${startOfExcerpt(model, message)} />`}`;

/** @param {Shared & {item: Item, unread: boolean, onMark?: (event: Event) => void}} props */
function ItemRow({ model, open, selected, item, unread, onMark }) {
  const { key, conv, seq, messages, replies } = item;
  // A link to the last reply of a thread opens it at the first unread one.
  const address = replies ? addressOf(conv, "thread", lastOf(item).seq) : addressOf(conv, seq);
  return html`<li data-item=${key} class=${unread ? "fresh" : null}>
    <button aria-current=${key === selected || null} onClick=${() => open(address, key)}>
      ${unread && html`<span class="kind"><${Icon} name=${replies ? "thread" : "at"} s />
        ${replies ? t("inbox.newReplies", { count: replies }) : t("inbox.newMention")}</span>`}
      ${messages.map((message) => html`<${Message} key=${message.seq} model=${model} message=${message} />`)}</button>
    ${onMark && html`<${IconButton} class="tool mark-item" icon="check" s label=${t("notifications.markRead")} onClick=${onMark} />`}</li>`;
}

/**
 * `onMarked` gets the button that was pressed, before it disappears.
 * @param {Shared & {room: import("../state/room.js").Room, store: import("./store.js").InboxStore, onMarked: (button: Element) => void}} props
 */
export function InboxGroup({ model, room, store, open, selected, onMarked }) {
  const { row } = room;
  const [failure, setFailure] = useState("");
  const loaded = store.get(room.id);
  const count = addressedOf(row);
  const unread = (count > 0 && loaded?.items) || [];
  // The item that is open beside the page keeps its place after it has been read.
  const opened = useRef();
  opened.current = [...unread, opened.current].find((item) => item && item.key === selected);
  const items = [...new Set([...unread, ...(opened.current ? [opened.current] : [])])].sort(inOrder);

  const mark = (/** @type {() => Promise<void>} */ request) => (/** @type {any} */ { currentTarget }) => {
    setFailure("");
    onMarked(currentTarget);
    request().catch((error) => setFailure(errorText(error)));
  };
  // Marking a mention also marks the messages before it, and in a direct conversation all of those are meant for the user.
  const isMarkable = (/** @type {Item} */ item) => !room.direct || !!item.replies;
  const itemRow = (/** @type {Item} */ item) => {
    const isUnread = unread.includes(item);
    const onMark = isUnread && isMarkable(item) && isSeparable(item, unread) ? mark(() => store.mark(row, [item])) : undefined;
    return html`<${ItemRow} key=${item.key} ...${{ model, open, selected, item, onMark }} unread=${isUnread} />`;
  };
  const title = model.title(room);
  // The count must be able to reach zero even if none of its messages can be shown.
  const hasNothingToShow = count > 0 && loaded?.found === 0 && !loaded.error;
  const hasSeveral = unread.length > 1 && unread.every(isMarkable);
  const markShown = hasNothingToShow ? mark(() => markAllItems(model.client, row)) : hasSeveral && mark(() => store.mark(row, unread));
  return html`<li class="inbox-group" aria-busy=${!loaded}>
    <header><h3 class="cut" dir="auto" translate="no">${title}</h3>
      ${room.private && html`<${Icon} name="lock" s label=${t("common.encrypted")} />`}
      ${room.muted && html`<${Icon} name="mute" s label=${t("list.muted")} />`}
      ${markShown && html`<button class="btn bare s" onClick=${markShown}>
        ${unread.length ? t("inbox.markShown", { number: unread.length }) : t("notifications.markRead")}
        <span class="sr" translate="no">: ${title}</span></button>`}</header>
    <${Problem} text=${failure} /><${Problem} text=${loaded?.error} onRetry=${() => store.load(row)} />
    ${items.length > 0 && html`<ol class="hits">${items.map(itemRow)}</ol>`}
    ${!loaded && !items.length && html`<p class="soft">${model.status.interrupted ? t("conversation.newCount", { count }) : t("common.loading")}</p>`}
    ${loaded?.more && html`<button class="btn bare s" onClick=${() => store.showMore(room.id)}>${t("common.showMore")}</button>`}</li>`;
}
