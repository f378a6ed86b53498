// Who can be mentioned in a conversation. The rule for mentions is the SDK's.
import { findMentions, mayMentionEveryone, mentionedEveryone, mentionsMax } from "../../sdk/mention.js";
import { isMessage } from "../messages/entries.js";

/**
 * The members that the page knows of. `info` lists at most 500, so beyond that those who have written stand in.
 * @param {import("../state/room.js").Room} room
 * @returns {{members: Set<string>, complete: boolean}}
 */
export function rosterOf({ info, log, row }) {
  const members = new Set(info?.members.map(({ user }) => user));
  // `info` lags behind a member who has just been added.
  const complete =
    !!info &&
    members.size >= Math.max(info.member_count, row.member_count ?? 0) &&
    !log.entries.some(({ type, seq }) => type === "member_added" && seq > info.head);
  if (!complete) for (const { sender } of log.entries) if (sender) members.add(sender);
  return { members, complete };
}

const sendersMax = 50;

/** The authors of the latest messages, most recent first. @param {import("../state/room.js").Room} room @returns {string[]} */
export const recentSenders = ({ log }) => [...new Set(log.entries.filter(isMessage).map(({ sender }) => sender).reverse())].slice(0, sendersMax);

/**
 * @param {string} text
 * @param {import("../state/room.js").Room} room
 * @param {import("../state/people.js").People} people
 */
export function mentionsOf(text, room, people) {
  const { members, complete } = rosterOf(room);
  const guessed = !complete && !room.private; // the service sees mentions, and so would see any word behind an @
  const users = findMentions(text, [...members].map((user) => people.person(user))).map(({ user }) => user);
  return [...new Set(users)].filter((user) => guessed || members.has(user)).slice(0, mentionsMax);
}

/** @param {import("../state/room.js").Room} room */
export const mayCall = (room) => room.threaded && !room.direct && mayMentionEveryone({ ...room.info, ...room.row });

/** The `everyone` of a message, as far as the text goes. @param {string} text @param {import("../state/room.js").Room} room */
export const everyoneOf = (text, room, people) => mentionedEveryone(text, [...rosterOf(room).members].map((user) => people.person(user)));
