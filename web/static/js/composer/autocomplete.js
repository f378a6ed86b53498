// What the box offers: members and user groups after an @, channels after a #, emoji after a colon, commands after a slash.
import { html, useLayoutEffect, useMemo, useState } from "../ui/view.js";
import { recentSenders } from "../../sdk/compose/audience.js";
import { begunMention, needsMemberSearch, suggestionsMax, suggestMentions } from "../../sdk/compose/suggestions.js";
import { replaceText } from "../../sdk/compose/textarea.js";
import { begunName } from "../../sdk/emoji/shortcodes.js";
import { knownAs, merged } from "../../sdk/search/people.js";
import { userGroupsOf } from "../../sdk/state/user-groups.js";
import { begunChannel, useChannelSuggestions } from "../channels/channel-autocomplete.js";
import { begunCommand, expectsPerson, suggestCommands } from "../commands/suggestions.js";
import { t } from "../i18n/translate.js";
import { useChanges } from "../lib/observable.js";
import { Person, usePeople } from "../people/user-search.js";
import { Icon } from "../ui/icons.js";
import { audienceIn } from "./audience.js";
import { useEmojiSuggestions } from "./emoji-autocomplete.js";

/** @typedef {{key: string, text: string, view: () => unknown, typed?: boolean, taken?: () => void}} Offer typed: the box has it already */

/** @param {HTMLTextAreaElement} area */
function begunOffer(area) {
  const name = begunName(area.value, area.selectionEnd);
  return name ? { ...name, emoji: true } : (begunChannel(area) ?? begunMention(area.value, area.selectionEnd));
}

/** @param {import("../../sdk/compose/suggestions.js").MentionSuggestion} suggestion */
function viewOf({ key, user, group, everyone }, people) {
  if (user) return html`<${Person} people=${people} user=${user} />`;
  const whom = everyone === "here" ? t("composer.onlineMembers") : t("composer.allMembers");
  return html`<${Icon} name="users" /><b class="word" dir="ltr" translate="no">@${key}</b>
    ${group?.name ? html`<bdi class="soft cut" dir="auto">${group.name}</bdi>`
      : html`<span class="soft">${group ? t("common.memberCount", { count: group.member_count }) : whom}</span>`}`;
}

/** Offers users whether or not they are members. @param {import("../state/model.js").Model} model @param {string} query @param {string[]} found */
const suggestAnyone = ({ people, me }, query, found) =>
  merged(knownAs(people, query, [me]).filter((user) => !people.unknown(user)), found, [me])
    .map((user) => ({ key: user, user, text: `@${user} `, typed: user === query }))
    .sort((a, b) => Number(b.typed) - Number(a.typed));

/**
 * While the list is open, it takes its keys before the box does.
 * @param {{model: import("../state/model.js").Model, room: import("../state/room.js").Room, box: {current: HTMLTextAreaElement}, text: string,
 *   edit?: object, threadOnly?: boolean, links: import("../channels/link-text.js").Links, onToggle: (open: boolean) => void}} props
 */
export function Autocomplete({ model, room, box, text, edit, threadOnly, links, onToggle }) {
  const { people } = model;
  useChanges(people, userGroupsOf(model.client));
  const [begun, setBegun] = useState(null);
  const [picked, pick] = useState(null);
  useLayoutEffect(() => {
    setBegun(box.current === document.activeElement ? (!edit && begunCommand(box.current)) || begunOffer(box.current) : null);
    pick(null);
  }, [text]);
  const emoji = useEmojiSuggestions(box, text, begun?.emoji && begun.query);
  const rest = begun ? text.slice(0, begun.from) + text.slice(begun.to) : text;
  const channels = useChannelSuggestions(model, room, begun?.channel ? begun.query : null, rest, links, suggestionsMax);
  const member = begun && !begun.emoji && !begun.channel && !begun.command;
  const anyone = member && !edit && expectsPerson(text.slice(0, begun.from));
  const audience = audienceIn(model, room);
  const searches = anyone ? !room.private : member && needsMemberSearch(audience);
  const { users: found, waiting } = usePeople(model, searches ? begun.query : "", anyone ? undefined : room.id);
  const senders = useMemo(() => recentSenders(audience), [member]); // the suggestions must not move with each new message
  const sources = { senders, found, everyone: !edit && !threadOnly, wordsOf: (user) => `${people.name(user)} ${people.handle(user)}` };
  /** @returns {Offer[]} */
  const suggest = () => {
    if (begun?.command) return suggestCommands(begun.query, { model, room });
    if (!member) return [...channels, ...emoji].slice(0, suggestionsMax);
    const mentions = anyone ? suggestAnyone(model, begun.query, found) : suggestMentions(begun.query, audience, sources);
    return mentions.map((suggestion) => ({ ...suggestion, view: () => viewOf(suggestion, people) }));
  };
  const offers = suggest();
  const choosing = offers.length > 0 || waiting;
  useLayoutEffect(() => {
    onToggle(choosing);
    return () => onToggle(false);
  }, [choosing]);
  const at = Math.max(0, offers.findIndex(({ key }) => key === picked));
  useLayoutEffect(() => void document.getElementById(`offer-${at}`)?.scrollIntoView({ block: "nearest" }), [at]);
  const close = () => setBegun(null);
  const complete = (offer = offers[at]) => {
    offer.taken?.();
    replaceText(box.current, offer.text, begun.from, begun.to);
  };
  const move = (step) => () => pick(offers.at((at + step) % offers.length)?.key);
  const keys = { ArrowDown: move(1), ArrowUp: move(-1), Escape: close, Tab: complete, Enter: !offers[at]?.typed && complete };
  useLayoutEffect(() => {
    if (!offers.length) return;
    const area = box.current;
    const moved = () => area.selectionEnd !== begun.to;
    const keydown = (event) => {
      if (!keys[event.key] || event.shiftKey || event.altKey || moved()) return;
      event.preventDefault();
      event.stopImmediatePropagation();
      keys[event.key]();
    };
    const listeners = Object.entries({ keydown, keyup: () => moved() && close(), blur: close, click: close });
    for (const [type, listener] of listeners) area.addEventListener(type, listener, true);
    area.setAttribute("aria-controls", "offers");
    area.setAttribute("aria-activedescendant", `offer-${at}`);
    return () => {
      for (const [type, listener] of listeners) area.removeEventListener(type, listener, true);
      area.removeAttribute("aria-controls");
      area.removeAttribute("aria-activedescendant");
    };
  });
  const option = (offer, i) =>
    html`<li key=${offer.key} id="offer-${i}" role="option" aria-selected=${i === at} onClick=${() => complete(offer)}>${offer.view()}</li>`;
  if (!offers.length) return null;
  const label = begun.emoji ? t("emoji.title") : begun.channel ? t("composer.channels") : begun.command ? t("commands.title") : t("common.members");
  return html`<ul class=${begun.command ? "complete commands" : "complete"} id="offers" role="listbox" tabindex="0" aria-label=${label}
    onMouseDown=${(event) => event.preventDefault()}>${offers.map(option)}</ul>`;
}
