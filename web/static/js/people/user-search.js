// The search for people, and how somebody looks in a list to pick from.
import { html, useEffect, useState } from "../ui/view.js";
import { lookUpPeople, matchingPeople } from "../../sdk/search/people.js";
import { Avatar } from "../ui/avatar.js";

/** @import { Model } from "../state/model.js" */

/**
 * Asks the service whom a text may mean, the best first. Of the last answer, those who still fit stay until the next one is there.
 * @param {Model} model @param {string} text @param {string} [conv] to search only its members
 * @returns {{users: string[], waiting: boolean}}
 */
export function usePeople(model, text, conv) {
  const { people } = model;
  const [answer, setAnswer] = useState({ text: "", users: [] });
  const wanted = text.trim();
  useEffect(() => {
    if (!wanted) return;
    return lookUpPeople(model.session, wanted, conv, (found) => {
      people.met(found);
      setAnswer({ text: wanted, users: found.map(({ user }) => user) });
    });
  }, [wanted, conv]);
  if (!wanted || answer.text === wanted) return { users: wanted ? answer.users : [], waiting: false };
  return { users: matchingPeople(people, answer.users, wanted), waiting: true };
}

// Somebody in a list to pick from. It asks the service nothing.
export function Person({ people, user, presence }) {
  const label = people.label(user);
  const handle = people.handle(user);
  const name = handle ? label.replace(` (${handle})`, "") : label;
  return html`<${Avatar} id=${user} name=${name} size="s" presence=${presence} />
    <span class="cut" dir="auto" translate="no">${name}</span>
    ${people.tag(user)}
    <small class="soft cut" dir="ltr" translate="no">${handle}</small>`;
}
