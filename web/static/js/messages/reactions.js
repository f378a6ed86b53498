// Who has reacted to a message. room is what all messages of a conversation share.
import { html, useEffect, useState } from "../ui/view.js";
import { pollOf } from "../../sdk/controls.js";
import { sameReaction } from "../../sdk/reactions.js";
import { whoReacted } from "../../sdk/sharing.js";
import { foldReactions } from "../../sdk/messages/actions.js";
import { isolated, rich, t } from "../i18n/translate.js";
import { count, listOf } from "../lib/format.js";
import { useChanges } from "../lib/observable.js";
import { Avatar } from "../ui/avatar.js";
import { InfoDialog } from "../ui/dialog.js";
import { withEmoji } from "./markdown.js";

const hintNames = 5;
const pageNames = 50; // each of them may cost a request for the name

/** Covers the button of a reaction, and gives it the first names as a hint once the pointer is on it. */
export function ReactionTooltip({ item, text, n, room }) {
  const [wanted, setWanted] = useState(false);
  const [who, setWho] = useState([]);
  useEffect(() => {
    if (!wanted) return;
    let current = true;
    const asked = whoReacted(room.model.client, room.conv, item.seq, { text, limit: hintNames });
    asked.then((page) => current && setWho(page.who), () => {}); // without the hint the button still works
    return () => (current = false);
  }, [wanted, item.note]);
  const others = n - who.length;
  const names = who.map(({ user }) => isolated(room.name(user)));
  if (who.length && others > 0) names.push(t("reactions.others", { count: others }));
  return html`<span class="hinted" title=${listOf(names)} onPointerMove=${() => setWanted(true)}></span>`;
}

/** Lists them all, by emoji or by a poll's option. at is the emoji that is shown first. */
export function ReactionsDialog({ model, room, item, at = "", onClose }) {
  const { people, client, me } = model;
  useChanges(people);
  const [text, setText] = useState(at);
  const [before, setBefore] = useState(undefined); // where the page begins that was asked for last
  const [list, setList] = useState(null);
  useEffect(() => {
    let current = true;
    whoReacted(client, room.id, item.seq, { text, before, limit: pageNames }).then(
      (page) => current && setList({ ...page, who: [...(before ? list.who : []), ...page.who] }),
      () => current && setList({ who: [], failed: true }),
    );
    return () => (current = false);
  }, [text, before]);
  const reactions = foldReactions(item.note?.reactions ?? []);
  const all = { text: "", count: reactions.reduce((sum, reaction) => sum + reaction.count, 0) };
  const choose = (next) => {
    setBefore(undefined);
    setText(next);
  };
  const poll = pollOf(item, item.note);
  const optionOf = (emoji) => poll?.options.find(({ reaction }) => sameReaction(reaction, emoji))?.text;
  const shown = (emoji) => optionOf(emoji) ?? withEmoji(emoji, (!room.private && model.emoji?.rangesIn(emoji)) || []);
  const tab = (reaction) => html`<button type="button" aria-pressed=${reaction.text === text} onClick=${() => choose(reaction.text)}>
    <bdi>${reaction.text ? shown(reaction.text) : t("reactions.all")}</bdi> <span class="num">${count(reaction.count)}</span></button>`;
  const nameOf = (user) => {
    const name = html`<bdi translate="no">${people.name(user)}</bdi>`;
    return user === me ? rich("reactions.ownName", { name }) : name;
  };
  const row = ({ user, text: emoji }) => html`<li key=${`${user} ${emoji}`}><button type="button" class="rowb" data-user=${user} onClick=${onClose}>
    <${Avatar} id=${user} name=${people.name(user)} size="s" />
    <span class="grow cut">${nameOf(user)}</span><bdi class=${optionOf(emoji) ? "vote cut" : "emoji cut"}>${shown(emoji)}</bdi></button></li>`;
  return html`<${InfoDialog} title=${poll ? t("controls.votesTitle") : t("messages.reactions")} onClose=${onClose}>
    <div class=${poll ? "seg reacted votes" : "seg reacted"} role="group" aria-label=${t("reactions.filter")}>${[all, ...reactions].map(tab)}</div>
    <ul class="picks scroll" tabindex="0" aria-label=${t("reactions.people")}>${list?.who.map(row)}
      ${list?.who.length === 0 && html`<li class="soft">${list.failed ? t("reactions.failed") : t("reactions.none")}</li>`}
      ${list?.before && html`<li><button type="button" class="btn bare s" onClick=${() => setBefore(list.before)}>${t("common.showMore")}</button></li>`}
    </ul><//>`;
}
