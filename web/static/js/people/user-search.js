// The search for people, and how somebody looks in a list to pick from.
import { html, useEffect, useState } from "../ui/view.js";
import { findPeople } from "../../sdk/people.js";
import { Avatar } from "../ui/avatar.js";
import { folded } from "./names.js";

/** @import { Model } from "../state/model.js" */

const typingPause = 120; // ms
const knownMax = 6;
const foundMax = 8;
const textMax = 200; // characters

/** Tells whether a text has every word that was typed. @param {string} typed */
function fitting(typed) {
  const words = folded(typed).replace(/^@/, "").split(/\s+/).filter(Boolean);
  return (text) => words.every((word) => folded(text).includes(word));
}

/** The users that a text may mean, among those whose name this device knows. @param {Model} model @param {string} text @param {string[]} without */
export function knownAs({ people }, text, without) {
  const fits = fitting(text);
  const offered = (user) => !without.includes(user) && (user === text || fits(`${people.label(user)} ${people.handle(user)}`));
  const matching = people.known().filter(offered);
  for (const user of matching.slice(0, 2 * knownMax)) {
    people.name(user); // a stored profile may predate disabling or enabling
    if (text && !people.unknown(user)) people.doubt(user);
  }
  return matching.filter((user) => !people.disabled(user)).slice(0, knownMax);
}

/**
 * Asks the service whom a text may mean, the best first. Of the last answer, those who still fit stay until the next one is there.
 * @param {Model} model @param {string} text @param {string} [conv] to search only its members
 * @returns {{users: string[], waiting: boolean}}
 */
export function usePeople(model, text, conv) {
  const { people } = model;
  const [answer, setAnswer] = useState({ text: "", users: [] });
  const wanted = model.has("people") && text.length <= textMax ? text.trim() : "";
  useEffect(() => {
    if (!wanted) return;
    let current = true;
    const take = ({ people: found }) => {
      if (!current) return;
      people.met(found);
      setAnswer({ text: wanted, users: found.map(({ user }) => user) });
    };
    // Without an answer, those whom the device knows are still offered.
    const ask = () => findPeople(model.session, wanted, { conv, limit: foundMax + knownMax }).then(take, () => take({ people: [] }));
    const timer = setTimeout(ask, typingPause);
    return () => {
      current = false;
      clearTimeout(timer);
    };
  }, [wanted, conv]);
  if (!wanted || answer.text === wanted) return { users: wanted ? answer.users : [], waiting: false };
  const fits = fitting(wanted);
  return { users: answer.users.filter((user) => fits(`${people.label(user)} ${people.handle(user)}`)), waiting: true };
}

/** Who was offered at once keeps their place when the service's answer comes. @param {string[]} known @param {string[]} found @param {string[]} without */
export const merged = (known, found, without) => [...new Set([...known, ...found])].filter((user) => !without.includes(user)).slice(0, foundMax);

// Somebody in a list to pick from. It asks the service nothing.
export function Person({ people, user, presence }) {
  const label = people.label(user);
  const handle = people.handle(user);
  const name = handle ? label.replace(` (${handle})`, "") : label;
  return html`<${Avatar} id=${user} name=${name} size="s" presence=${presence} />
    <span class="cut" dir="auto" translate="no">${name}</span><small class="soft cut" dir="ltr" translate="no">${handle}</small>`;
}
