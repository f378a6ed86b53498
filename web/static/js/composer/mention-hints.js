// Tells the sender whom @all reaches, and which mentions notify nobody.
import { html, useEffect, useState } from "../ui/view.js";
import { audienceOf, findMentions, mentionsMax } from "../../sdk/mention.js";
import { structureOf } from "../../sdk/message.js";
import { findMembers } from "../../sdk/people.js";
import { unmatchedMentions } from "../../sdk/unmatched.js";
import { isolated, t } from "../i18n/translate.js";
import { listOf } from "../lib/format.js";
import { useChanges } from "../lib/observable.js";
import { textOf } from "../messages/entries.js";
import { everyoneOf, mayCall, mentionsOf, rosterOf } from "./mentions.js";

/**
 * @typedef {object} Props
 * @property {import("../state/model.js").Model} model
 * @property {import("../state/room.js").Room} room
 * @property {string} text
 * @property {{text: string, mentions: string[]}} [sent] the last message, whose warnings stay while `text` is empty
 * @property {{message: any}} [edit]
 * @property {boolean} [threadOnly]
 * @property {string} [title] names the conversation, where a text goes to several
 */

const typingPause = 400; // ms
const listedMax = 5;

/**
 * Asks the server which users are members, for a conversation whose members the page does not all know.
 * @param {Props} props @param {string[]} users @returns {Map<string, boolean>} the answers so far
 */
function useMembership({ model, room }, users) {
  const [answers, setAnswers] = useState(new Map());
  const user = users.find((one) => !answers.has(one));
  useEffect(() => {
    if (!user || !model.has("people")) return;
    const take = ({ members }) => setAnswers(new Map(answers).set(user, members.some((member) => member.user === user)));
    // A failed request proves nothing, so it causes no warning.
    const timer = setTimeout(() => findMembers(model.session, room.id, user).then(take, () => {}), typingPause);
    return () => clearTimeout(timer);
  }, [user, answers, model.status.now]);
  return answers;
}

/** Says whom the @all or @here in a text reaches, or why it reaches nobody. @param {Props} props @param {string} text @param {string} mention */
function reachOf({ model, room, edit, threadOnly, text: unsent }, text, mention) {
  const audience = everyoneOf(text, room, model.people);
  if (!audience || room.direct) return t("composer.mentionNoEffect", { mention });
  if (edit) return audience !== structureOf(edit.message).everyone && t("composer.mentionNoEffect", { mention });
  if (!mayCall(room)) return room.threaded && t("composer.mentionAdminsOnly", { mention });
  if (threadOnly) return t("composer.mentionInThread", { mention });
  return unsent && (audience === "all" ? t("composer.notifiesAll", { count: room.size }) : t("composer.notifiesOnline"));
}

/** @param {Props} props */
export function MentionHints(props) {
  const { model: { people }, room, sent, edit, title } = props;
  useChanges(people);
  const text = props.text || sent?.text || "";
  const typed = ({ from, to }) => text.slice(from, to);
  const { members } = rosterOf(room);
  // A text may mention by display name, so the names have to be here when it is sent.
  if (!room.crowded && /[@＠](?![a-z\d]+(?!\p{L}))\p{L}/u.test(text)) for (const user of members) people.name(user);
  const roster = [...members].map((user) => people.person(user));
  const found = findMentions(text, roster);
  const users = props.text || !sent ? mentionsOf(text, room, people) : sent.mentions;
  const unmatched = unmatchedMentions(text, roster);
  const membership = useMembership(props, room.direct ? [] : users.filter((user) => unmatched.some((mention) => mention.user === user)));

  const reaches = ({ user }) =>
    users.includes(user) && !people.disabled(user) &&
    (room.direct ? room.id.split("~").includes(user, 1) : members.has(user) || membership.get(user) !== false);
  const missed = [...unmatched, ...found].filter((mention) => !audienceOf(text, mention) && !reaches(mention));
  const overLimit = ({ user }) => users.length === mentionsMax && user && !users.includes(user);
  const names = [...new Set(missed.filter((mention) => !overLimit(mention)).map(typed))].map(isolated);
  if (names.length > listedMax) names.splice(listedMax, Infinity, "…");
  const call = found.find((mention) => audienceOf(text, mention));
  const earlier = !edit ? users : [...(structureOf(edit.message).mentions ?? []), ...mentionsOf(textOf(edit.message), room, people)];
  const hints = new Set([
    call && reachOf(props, text, typed(call)),
    names.length > 0 && t("composer.mentionUnmatched", { mentions: listOf(names) }),
    missed.some(overLimit) && t("error.tooManyMentions", { count: mentionsMax }),
    users.some((user) => !earlier.includes(user)) && t("composer.mentionInEdit"),
  ]);
  return [...hints].filter(Boolean).map((hint) =>
    html`<p key=${hint} class=${title ? "hint soft" : "left"} role="status">${title && html`<bdi translate="no">${title}</bdi>: `}${hint}</p>`);
}
