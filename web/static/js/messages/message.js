// One item of the log, in each of its states.
import { html, useLayoutEffect, useRef, useState } from "../ui/view.js";
import { isVisual } from "../../sdk/media/kinds.js";
import { structureOf, writtenAt } from "../../sdk/index.js";
import { mentionsUser } from "../../sdk/reading.js";
import { ownReactions } from "../../sdk/reactions.js";
import { endsWithBlock } from "../../sdk/messages/blocks.js";
import { isLong, onlyEmoji } from "../../sdk/messages/appearance.js";
import { isUndated } from "../../sdk/messages/grouping.js";
import { foldReactions, hasReaction } from "../../sdk/messages/actions.js";
import { colorOf } from "../../sdk/messages/avatars.js";
import { isErased } from "../../sdk/state/entries.js";
import { AttachmentList } from "../attachments/attachment-list.js";
import { filesOf } from "../attachments/describe.js";
import { t } from "../i18n/translate.js";
import { clock, count, exactTime, shortTime } from "../lib/format.js";
import { messageLayout } from "../settings/appearance.js";
import { pressOnMessage, usesPointer } from "../shell/keyboard.js";
import { Avatar, DeliveryStatus } from "../ui/avatar.js";
import { Icon } from "../ui/icons.js";
import { lazy } from "../ui/lazy.js";
import { dayHeading } from "./days.js";
import { isUnfinished, previewOf, textOf, typeOf } from "./entries.js";
import { directionOf, inOneLine, markdown, plain, withEmoji } from "./markdown.js";
import { SystemText } from "./system-messages.js";
import { keyOf } from "./unsent.js";

const LinkCard = lazy(() => import("./link-preview.js"), "LinkCard", "idle");
const Controls = lazy(() => import("./controls.js"), null, "idle");
const MessageMenu = lazy(() => import("./message-menu.js"), "MessageMenu", "idle");
const MessageToolbar = lazy(() => import("./message-menu.js"), "MessageToolbar", "idle");
const NewReplies = lazy(() => import("./new-replies.js"), "NewReplies", "idle");
const Origin = lazy(() => import("./forward.js"), "Origin", "idle");
const ReactionTooltip = lazy(() => import("./reactions.js"), "ReactionTooltip", "idle");
const SendDelay = lazy(() => import("./send-delay.js"), "SendDelay", "idle");
const SendFailure = lazy(() => import("./send-failure.js"), "SendFailure", "idle");
const WebhookAuthor = lazy(() => import("./webhook-author.js"), "WebhookAuthor", "idle");
const StreamStatus = lazy(() => import("./stream-status.js"), "StreamStatus", "idle");

const longPress = 450; // ms

// A line that is longer than any bubble. The browser then need not measure the text to find the width.
const isWide = (text) => /[ -~]{160}/.test(text);

/** Returns whether a reaction is the number of one of a poll's options. @param {string} emoji @param {number} options */
const isVote = (emoji, options) => (emoji === "🔟" ? 10 : /^[1-9]\ufe0f?\u20e3$/u.test(emoji) ? Number(emoji[0]) : Infinity) <= options;

export const DaySeparator = ({ item, onPick }) =>
  html`<li class="day"><${onPick ? "button" : "span"} onClick=${onPick} title=${onPick && t("search.jumpToDate")}>${dayHeading(item)}<//></li>`;

/** @param {import("../../sdk/state/read-state.js").UnreadFrom} props */
export const UnreadSeparator = ({ count: n, more }) =>
  html`<li class="unread"><span>${more ? t("conversation.newReplies") : t("messages.newCount", { count: n })}</span></li>`;

export const SystemMessage = ({ item, model }) =>
  html`<li class="system" data-key=${keyOf(item)} data-seq=${item.seq}><${SystemText} entry=${item} model=${model} linked /></li>`;

// room holds what all messages of a conversation have in common: who reads, names, what can be done.
// With again it answers what the one above answers, too.
export function Message({ item, first, last, again, state, room }) {
  const { near, nearEvents } = useNear();
  const [menu, setMenu] = useState(null); // "react" or "more"
  const finger = useRef({ timer: 0, held: false }).current; // the timer runs out while a finger stays on the message
  const text = textOf(item);
  const time = writtenAt(item);
  const erased = isErased(item);
  const files = erased || !room.model.files ? [] : filesOf(item);
  const { edited: updated = 0, streamed, reactions, replies } = item.note ?? {};
  // A ticket shows answers without a quote, and links only to replies that it lacks; see embed/room.js.
  const quotes = item.target > 0 && item.target !== room.thread && !again && !erased && !room.conversation.isAnswer?.(item);
  const hasThread = replies > 0 && !room.conversation.showsReplies?.(item);
  const drafted = room.conversation.draftedThreads.includes(item.seq);
  const edited = updated > 0 && !streamed;
  const unfinished = !erased && isUnfinished(item);
  const mine = item.sender === room.me;
  const bot = item.device === "!hook";
  const layout = messageLayout();
  const compact = layout === "compact";
  const roomy = layout === "rows";
  const flat = compact || roomy;
  const faced = room.faces && !mine && !flat;
  const delayed = state === "waiting" || (state === "sending" && (item.error || (item.volatile && item.uploads)));
  const active = near || menu;
  const isOwn = (emoji) => hasReaction(ownReactions(item.note), emoji);
  const toggle = (emoji) => room.react(item, emoji);
  const react = item.seq && room.writable && !erased && toggle;
  const preview = !erased && previewOf(item);
  const { forward: copied = item.forward, poll, buttons } = erased ? {} : structureOf(item); // an unsent message has no metadata yet
  const shownReactions = foldReactions(reactions ?? []).filter(({ text }) => !(poll && isVote(text, poll.count)));
  const classes = {
    msg: true,
    flat,
    compact,
    roomy,
    mine,
    first,
    last,
    faced,
    big: !erased && !copied && onlyEmoji(text),
    gone: erased,
    mentioned: !mine && !erased && mentionsUser(room.model.client, item),
    visual: files.some(isVisual),
    textless: !text && files.length > 0,
    frameless: !flat && !text && files.length > 0 && files.every(isVisual), // the time overlays the image
    edited,
    block: unfinished || poll || preview?.url || (typeOf(item) === "text/markdown" && endsWithBlock(text)), // the time then stands below it
    tall: !erased && isLong(text),
    wide: !erased && isWide(text),
    coded: !erased && typeOf(item) === "text/markdown" && text.includes("```"),
    failed: state === "failed",
    open: menu,
    pinned: room.pinned(item),
  };
  // A long press or a right click on a reaction lists who has reacted.
  const showReacted = ({ target }) => {
    const emoji = target.closest("[data-emoji]")?.dataset.emoji;
    if (emoji) room.openDialog("reactions", item, emoji);
    return emoji;
  };
  const events = {
    ...nearEvents,
    onPointerDown(event) {
      finger.held = false;
      if (event.pointerType !== "touch" || !item.seq || menu) return;
      finger.timer = setTimeout(() => {
        finger.held = true;
        if (!showReacted(event)) setMenu("more");
      }, longPress);
    },
    onPointerUp: () => clearTimeout(finger.timer),
    onPointerCancel: () => clearTimeout(finger.timer),
    // The browser may still regard the press as a tap, and would click whatever has opened under the finger.
    onTouchEnd: (event) => finger.held && event.cancelable && event.preventDefault(),
    onContextMenu: (event) => (showReacted(event) || event.pointerType === "touch") && event.preventDefault(),
    onKeyDown: (event) =>
      pressOnMessage(event, MessageMenu, (key, { actionOf }) => (key === "+" && react ? () => setMenu("react") : actionOf(key, item, room))),
  };
  const name = room.name(item.sender);
  const className = Object.keys(classes).filter((key) => classes[key]).join(" ");
  const author = bot ? html`<${WebhookAuthor} item=${item} room=${room} />` : compact || ((faced || roomy) && first)
    ? html`<div class="name g${colorOf(item.sender)}" dir="auto" translate="no" data-user=${item.sender}>${room.sender(item.sender)}
        ${room.model.people.tag(item.sender)}</div>`
    : html`<span class="sr">${name}: </span>`;
  const sent = html`<time dir="auto" hidden=${isUndated(item)} datetime=${new Date(time).toISOString()} title=${active && exactTime(time)}>
    ${clock(time)}</time>`;
  const meta = html`<span class="meta">
    ${classes.pinned && html`<${Icon} name="pin" label=${t("messages.pinned")} />`}${edited && [t("messages.edited"), " "]}
    ${unfinished && html`<${StreamStatus} updated=${updated || item.time} client=${room.model.client} />`}
    ${!flat && sent}${mine && html`<${DeliveryStatus} state=${state} />`}</span>`;
  const avatar = html`<${Avatar} id=${item.sender} name=${roomy ? room.fullName(item.sender) : name} size=${roomy ? "" : "s"} opens=${!bot} />`;
  return html`<li class=${className} data-key=${keyOf(item)} data-seq=${item.seq} tabindex="-1" ...${events}>
    ${faced && (first ? avatar : html`<span></span>`)}
    ${roomy && (first || bot) ? [avatar, html`<div class="byline">${author}${sent}</div>`] : flat && [sent, author]}
    <div class="stack"><div class="bubble" dir=${directionOf(text, (all) => room.mentions(item, all))}
      style=${edited ? { "--edited": JSON.stringify(t("messages.edited")) } : null}>
        ${!flat && author}
        ${quotes && html`<${Quote} seq=${item.target} room=${room} />`}
        ${copied && html`<${Origin} item=${item} room=${room} />`}
        ${erased ? html`<p>${t("messages.deleted")}</p>`
          : html`<${poll ? Controls : Content} part="PollView" Content=${Content} item=${item} room=${room} long=${classes.tall}
            mentioned=${classes.mentioned} />`}
        ${preview?.url && html`<${LinkCard} item=${item} preview=${preview} room=${room} />`}
        ${!flat && meta}
        ${active && item.seq &&
          html`<${MessageToolbar} item=${item} menu=${menu} setMenu=${setMenu}
            react=${react} common=${room} />`}</div>
      ${(item.note?.buttons ?? buttons)?.[0] && html`<${Controls} part="MessageButtons" item=${item} room=${room} />`}
      ${shownReactions[0] && html`<ul class="reactions" aria-label=${t("messages.reactions")}>
        ${shownReactions.map((r) => reaction(r, isOwn(r.text), toggle, room, near && item))}</ul>`}
      ${(hasThread || drafted) && room.openThread && html`<${Replies} item=${item} room=${room} drafted=${drafted} />`}
      ${delayed && html`<${SendDelay} item=${item} room=${room} />`}
      ${state === "failed" && html`<${SendFailure} item=${item} room=${room} />`}</div>
    ${flat && meta}
    ${menu && html`<${MessageMenu} key=${menu} item=${item} room=${room} all=${menu === "more"} onEmoji=${react} onClose=${() => setMenu(null)} />`}
  </li>`;
}

// Whether the mouse or the keyboard's focus is on a message, and the handlers that find out.
function useNear() {
  const [row, setRow] = useState(null);
  useLayoutEffect(() => {
    if (!row) return;
    // No pointerleave may come when the element under the mouse, such as a menu, is removed or scrolls away.
    const moved = ({ target }) => row.contains(target) || setRow(null);
    const scrolled = (event) => event.target.closest?.(".msg") && moved(event);
    addEventListener("pointermove", moved);
    addEventListener("pointerover", scrolled);
    return () => {
      removeEventListener("pointermove", moved);
      removeEventListener("pointerover", scrolled);
    };
  }, [row]);
  const nearEvents = {
    onPointerEnter: (event) => event.pointerType === "mouse" && setRow(event.currentTarget),
    onPointerLeave: () => setRow(null),
    onFocusIn: (event) => usesPointer() || setRow(event.currentTarget),
    onFocusOut: ({ relatedTarget }) => row?.contains(relatedTarget) || row?.matches(":hover") || setRow(null),
  };
  return { near: !!row, nearEvents };
}

function Content({ item, room, long, mentioned }) {
  // A message that grows must not collapse while it is being read, and a mention must not become read while it is hidden.
  const [open, setOpen] = useState(isUnfinished(item) || mentioned);
  const files = filesOf(item);
  const draw = typeOf(item) === "text/markdown" ? markdown : plain;
  const attached = files.length > 0 && html`<${AttachmentList} item=${item} files=${files} room=${room} />`;
  const inBubble = messageLayout() === "bubbles"; // where the caption goes below the picture, next to the time
  return html`${inBubble && attached}
    <div class=${long && !open ? "text long" : "text"}>${draw(textOf(item), (text) => [...room.mentions(item, text), ...room.emojiIn(text)])}</div>
    ${long && html`<button class="more" onClick=${() => setOpen(!open)} aria-expanded=${!!open}>
      ${open ? t("messages.showLess") : t("messages.showAll")}</button>`}
    ${!inBubble && attached}`;
}

// near is the message while the pointer or the focus is on it.
const reaction = ({ text, count: n }, own, toggle, room, near) => html`<li key=${text} data-emoji=${text}>
  <button aria-pressed=${own} disabled=${own ? room.conversation.archived : !room.writable} onClick=${() => toggle(text)}>
    <bdi>${withEmoji(text, room.emojiIn(text))}</bdi> <span class="num">${count(n)}</span>
    ${near && html`<${ReactionTooltip} item=${near} text=${text} n=${n} room=${room} />`}</button></li>`;

const Replies = ({ item, room, drafted }) => html`<button class="replies" onClick=${() => room.openThread(item)}>
  ${item.note?.repliers?.map((user) => html`<${Avatar} key=${user} id=${user} name=${room.fullName(user)} size="xs" />`)}
  ${item.note?.replies > 0 && html`<b>${t("messages.replyCount", { count: item.note.replies })}</b>
    <${NewReplies} model=${room.model} room=${room.conversation} root=${item.seq} />
    ${item.note.replied > 0 && html`<span class="soft cut">${t("messages.lastReply", { time: shortTime(item.note.replied) })}</span>`}`}
  ${drafted && html`<span class="draft">${t("drafts.draft")}</span>`}</button>`;

// The message that is answered, in one line. It is read when it is not here.
function Quote({ seq, room }) {
  const quoted = room.find(seq);
  const line = quoted?.sender ? inOneLine(quoted) : quoted ? t("messages.earlier") : "…";
  return html`<button class="quote" onClick=${() => room.jump(seq)}>
    <b translate="no">${quoted?.sender && room.name(quoted.sender)}</b>
    <span class="cut" dir=${directionOf(line, (all) => room.mentions(quoted, all))}>${line}</span></button>`;
}
