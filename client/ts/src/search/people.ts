// Finds people while the user types: at once among those whom the device knows, and then on the server.
import { findPeople, type Caller, type FoundPeople } from "../people.js";
import { fold } from "../searchtext.js";
import { debounce } from "./debounce.js";

const typingPause = 120; // ms
const knownMax = 6;
const offeredMax = 8;
const textMax = 200; // characters

/** The users whom a device knows. */
export interface KnownPeople {
  known(): string[];
  label(user: string): string;
  handle(user: string): string;
  disabled(user: string): boolean;
  /** Returns whether no one has signed in with this ID yet. */
  unknown(user: string): boolean;
  /** Requests a profile again soon. */
  doubt?(user: string): void;
}

/** Returns a function that tells whether a text contains every word that was typed. */
export function matcherOf(typed: string): (text: string) => boolean {
  const words = fold(typed).split(/\s+/).map((word) => word.replace(/^@/, ""));
  return (text) => words.every((word) => fold(text).includes(word));
}

/** Returns the users whose name or ID matches a text. */
export function matchingPeople(people: KnownPeople, users: string[], text: string): string[] {
  const matches = matcherOf(text);
  return users.filter((user) => user === text || matches(`${people.label(user)} ${people.handle(user)}`));
}

/** Returns the first known users who match a text. */
export function knownAs(people: KnownPeople, text: string, without: string[]): string[] {
  const matching = matchingPeople(people, people.known().filter((user) => !without.includes(user)), text);
  // A stored profile may predate the disabling or enabling of the account.
  for (const user of matching.slice(0, 2 * knownMax)) if (!people.unknown(user) && text) people.doubt?.(user);
  return matching.filter((user) => !people.disabled(user)).slice(0, knownMax);
}

/** Asks the server after a pause in typing, and returns a function that cancels it. `conv` limits it to members. A failure finds nobody. */
export function lookUpPeople(caller: Caller, text: string, conv: string | undefined, take: (found: FoundPeople["people"]) => void): () => void {
  const ask = async () => (text.length > textMax ? [] : (await findPeople(caller, text, { conv, limit: offeredMax + knownMax })).people);
  return debounce(typingPause, () => ask().catch(() => []), take);
}

/** Appends the server's results, so that the users who were offered at once keep their positions. */
export const merged = (known: string[], found: string[], without: string[]): string[] =>
  [...new Set([...known, ...found])].filter((user) => !without.includes(user)).slice(0, offeredMax);

const isUserID = (text: string): boolean => /^[!-~]{1,120}$/.test(text) && !/[,~/\\"%?#]/.test(text);

/**
 * Returns the users to offer in a picker, best first. The text itself comes last, as the ID of a user who cannot be looked up. The handle of
 * a user group is offered only if the server has found a user with that ID.
 */
export function candidates(people: KnownPeople, text: string, remote: string[], excluded: string[], groups?: ReadonlyMap<string, unknown>): string[] {
  const without = [...excluded, ...[...(groups?.keys() ?? [])].filter((handle) => !remote.includes(handle))];
  const asTyped = text.trim().replace(/^@/, "");
  const known = [...people.known(), ...remote];
  const id = /^[\w.-]*$/.test(asTyped) && !known.includes(asTyped) ? asTyped.toLowerCase() : asTyped; // accounts have no capitals
  const local = knownAs(people, text, [...without, id]).sort((a, b) => Number(people.unknown(a)) - Number(people.unknown(b)));
  const found = merged(local, remote, [...without, id]);
  if (!isUserID(id) || without.includes(id) || people.disabled(id)) return found;
  return remote.includes(id) || (known.includes(id) && !people.unknown(id)) ? [id, ...found] : [...found, id];
}
