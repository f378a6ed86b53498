// The buttons and the poll of a message. `room` is what all messages of a conversation have in common.
import { html, useState } from "../ui/view.js";
import { buttonsOf, closePoll, pollOf } from "../../sdk/controls.js";
import { pressButton, toggleVote, totalVotes } from "../../sdk/messages/controls.js";
import { t } from "../i18n/translate.js";
import { count } from "../lib/format.js";
import { FormDialog } from "../ui/dialog.js";
import { Icon } from "../ui/icons.js";

const styles = { primary: "btn main", danger: "btn bad" };

/** @param {{item: any, room: any}} props */
export function MessageButtons({ item, room }) {
  const [clicked, setClicked] = useState("");
  if (!room.writable || !room.conversation.mayPost) return null;
  const click = (button) => pressButton(room.model.client, room.conv, item.seq, button).then((stored) => stored && setClicked(button.value));
  const view = (button) => html`<button key=${button.value} class=${styles[button.style] ?? "btn"} onClick=${() => click(button)}>
    ${button.value === clicked && html`<${Icon} name="check" s label=${t("delivery.sent")} />`}<bdi>${button.label}</bdi></button>`;
  return html`<div class="choices">${buttonsOf(item, item.note).map(view)}<small class="soft">${t("controls.choiceIsPublic")}</small></div>`;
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
  const link = (text, onClick) => html`<button class="btn bare s" onClick=${onClick}>${text}</button>`;
  return html`<${Content} item=${{ ...item, text: poll.question }} room=${room} />
    <div class=${poll.multiple ? "poll multiple" : "poll"} role="group" aria-label=${poll.question} dir=${document.dir}>${poll.options.map(option)}
      <small class="soft">${state} · ${t("controls.votes", { count: total })} · ${t("controls.notAnonymous")}</small>
      <div>${total > 0 && link(t("controls.viewVotes"), () => room.openDialog("reactions", item))}
        ${open && item.sender === room.me && link(t("controls.closePoll"), () => setClosing(true))}</div></div>
    ${closing && html`<${FormDialog} title=${t("controls.closePoll")} button=${t("controls.closePoll")} run=${() => closePoll(client, room.conv, item.seq)}
      onClose=${() => setClosing(false)}><p>${t("controls.closeWarning")}</p><//>`}`;
}
