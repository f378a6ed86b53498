// The buttons and the poll of a message. `room` is what all messages of a conversation have in common.
import { html, useEffect, useLayoutEffect, useRef, useState } from "../ui/view.js";
import { mayDeleteOthers } from "../../sdk/access.js";
import { buttonsOf, closePoll, pollOf } from "../../sdk/controls.js";
import { mayClosePoll, pressButton, readOwnClick, toggleVote, totalVotes, unsentClick } from "../../sdk/messages/controls.js";
import { t } from "../i18n/translate.js";
import { count } from "../lib/format.js";
import { useChanges } from "../lib/observable.js";
import { FormDialog } from "../ui/dialog.js";
import { Icon } from "../ui/icons.js";

const styles = { primary: "btn main", danger: "btn bad" };

/** A button that another user's action can remove. If it has the focus then, its message takes it. @param {Record<string, any>} props */
function TransientButton({ children, ...props }) {
  const ref = useRef();
  useLayoutEffect(() => {
    const button = ref.current;
    return () => document.activeElement === button && button.closest(".msg")?.focus({ preventScroll: true });
  }, []);
  return html`<button ref=${ref} ...${props}>${children}</button>`;
}

/** @param {{item: any, room: any}} props */
export function MessageButtons({ item, room }) {
  const { conversation, conv, model: { client } } = room;
  const [clicked, setClicked] = useState("");
  useChanges(conversation);
  const sending = unsentClick(client, conv, item.seq);
  const mayHaveClicked = item.note?.replies > 0 && !sending;
  useEffect(() => {
    let current = true;
    if (mayHaveClicked) readOwnClick(client, conv, item.seq).then((value) => current && value && setClicked(value), () => {}); // they work without the mark
    return () => (current = false);
  }, [mayHaveClicked]);
  if (!room.writable || !conversation.mayPost) return null;
  const { ticket } = conversation; // see embed/room.js
  const settled = conversation.isSettled?.(item);
  const click = (button) => settled || pressButton(client, conv, item.seq, button, ticket).then((stored) => stored && setClicked(button.value));
  const view = (button) => html`<${TransientButton} key=${button.value} class=${styles[button.style] ?? "btn"} aria-disabled=${settled || null}
    data-awaited=${(ticket && !settled) || null} onClick=${() => click(button)}>
    ${button.value === clicked && html`<${Icon} name="check" s label=${t("delivery.sent")} />`}<bdi>${button.label}</bdi><//>`;
  return html`<div class="choices">${buttonsOf(item, item.note).map(view)}
    ${!ticket && html`<small class="soft">${sending ? t("delivery.sending") : t("controls.choiceIsPublic")}</small>`}</div>`;
}

/** @param {{item: any, room: any, Content: Function}} props `Content` renders the question */
export function PollView({ item, room, Content }) {
  const [closing, setClosing] = useState(false);
  const { client } = room.model;
  const poll = /** @type {import("../../sdk/controls.js").Poll} */ (pollOf(item, item.note));
  const total = totalVotes(poll);
  const open = room.writable && !poll.closed;
  const option = (one) => html`<button key=${one.reaction} class="option" aria-pressed=${one.own} aria-disabled=${!open}
    style=${{ "--share": `${(100 * one.votes) / (total || 1)}%` }} onClick=${() => open && toggleVote(client, room.conv, item.seq, one).catch(room.failed)}>
    <bdi>${one.text}</bdi> <b role="img" aria-label=${t("controls.votes", { count: one.votes })}>${count(one.votes)}</b></button>`;
  const state = poll.closed ? t("controls.pollClosed") : poll.multiple ? t("controls.chooseAny") : t("controls.chooseOne");
  const link = (text, onClick) => html`<${TransientButton} class="btn bare s" onClick=${onClick}>${text}<//>`;
  return html`<${Content} item=${{ ...item, text: poll.question }} room=${room} />
    <div class=${poll.multiple ? "poll multiple" : "poll"} role="group" aria-label=${poll.question} dir=${document.dir}>${poll.options.map(option)}
      <small class="soft">${state} · ${t("controls.votes", { count: total })} · ${t("controls.notAnonymous")}</small>
      <div>${total > 0 && link(t("controls.viewVotes"), () => room.openDialog("reactions", item))}
        ${open && mayClosePoll(client, item.sender, mayDeleteOthers(room.conversation)) && link(t("controls.closePoll"), () => setClosing(true))}</div></div>
    ${closing && html`<${FormDialog} title=${t("controls.closePoll")} button=${t("controls.closePoll")} run=${() => closePoll(client, room.conv, item.seq)}
      onClose=${() => setClosing(false)}><p>${t("controls.closeWarning")}</p><//>`}`;
}
