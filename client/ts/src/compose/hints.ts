// Tells the writer whom @all reaches, and which mentions notify nobody.
import type { Client } from "../client.js";
import { audienceOf, findMentions, mentionsMax, type Mention } from "../mention.js";
import { structureOf } from "../message.js";
import { findMembers } from "../people.js";
import { unmatchedMentions } from "../unmatched.js";
import { pairOf } from "../names.js";
import { sizeOf } from "../state/membership.js";
import { everyoneOf, mayNotifyAll, mentionsOf, mentionable, rosterOf, type Audience } from "./audience.js";
import { originalText, type DraftEdit } from "./draft.js";
import { Lookup } from "./lookup.js";

export const typingPause = 400; // ms
export const listedMax = 5;

/** A note about the mentions in a text. */
export type MentionHint =
  | { kind: "mentionNoEffect" | "mentionAdminsOnly" | "mentionInThread" | "groupRestricted"; mention: string }
  | { kind: "notifiesAll" | "tooManyMentions"; count: number }
  | { kind: "notifiesOnline" | "mentionInEdit" }
  | { kind: "notifiesGroup"; mention: string; count: number }
  | { kind: "groupAbsent"; mention: string; names: string[] }
  | { kind: "mentionUnmatched"; mentions: string[] };

/** The text that hints are about. */
export interface Writing {
  text: string;
  /** The last message, whose warnings stay while `text` is empty. */
  sent?: { text: string; mentions?: string[] };
  edit?: DraftEdit | null;
  threadOnly?: boolean;
}

/** Returns a lookup of whether a user is a member, for conversations whose members the client does not all know. */
export const membershipLookup = (client: Client, conv: string): Lookup<boolean> =>
  new Lookup(typingPause, async (user) => (await findMembers(client, conv, user)).members.some((member) => member.user === user));

/** Returns whether a text may mention someone by display name, so that the members' names should be loaded before it is sent. */
export const mayMentionByName = (text: string): boolean => /[@＠](?![a-z\d]+(?!\p{L}))\p{L}/u.test(text);

/** Says whom the @all or @here in a text reaches, or why it reaches nobody. */
function reachOf({ edit, threadOnly, text: unsent }: Writing, audience: Audience, text: string, mention: string): MentionHint | false {
  const everyone = everyoneOf(text, audience);
  if (!everyone || pairOf(audience.conv)) return { kind: "mentionNoEffect", mention };
  if (edit) return everyone !== structureOf(edit.message).everyone && { kind: "mentionNoEffect", mention };
  if (!mayNotifyAll(audience)) return !!(audience.info ?? audience.row?.role) && { kind: "mentionAdminsOnly", mention }; // once the role is known
  if (threadOnly) return { kind: "mentionInThread", mention };
  return !!unsent && (everyone === "all" ? { kind: "notifiesAll", count: sizeOf(audience) } : { kind: "notifiesOnline" });
}

/** Returns the hints for a text, and the next user whose membership should be looked up. Without an answer, a user causes no warning. */
export function mentionHints(writing: Writing, audience: Audience, membership: ReadonlyMap<string, boolean>): { hints: MentionHint[]; unknown?: string } {
  const { sent, edit } = writing;
  const text = writing.text || sent?.text || "";
  if (!/[@＠]/.test(text)) return { hints: [] };
  const typed = ({ from, to }: Mention) => text.slice(from, to);
  const pair = pairOf(audience.conv);
  const { members } = rosterOf(audience);
  const people = mentionable(audience);
  const found = findMentions(text, people);
  const unmatched = unmatchedMentions(text, people);
  const users = writing.text ? mentionsOf(text, audience) : (sent?.mentions ?? []);

  const mayBeGroup = (user: string) => !members.has(user) && (audience.groupsHidden || audience.groups?.has(user));
  const isMember = (user: string) => (pair ? pair.includes(user) : members.has(user) || membership.get(user) !== false);
  const reaches = ({ user }: Mention) => users.includes(user) && (mayBeGroup(user) || (isMember(user) && !audience.profile(user)?.disabled));
  const missed = [...unmatched, ...found].filter((mention) => !audienceOf(text, mention) && !reaches(mention));
  const overLimit = ({ user }: Mention) => users.length === mentionsMax && !!user && !users.includes(user);
  const mentions = [...new Set(missed.filter((mention) => !overLimit(mention)).map(typed))];
  if (mentions.length > listedMax) mentions.splice(listedMax, Infinity, "…");
  const everyone = found.find((mention) => audienceOf(text, mention));
  const earlier = edit ? [...(structureOf(edit.message).mentions ?? []), ...mentionsOf(originalText(edit), audience)] : users;
  const hints: (MentionHint | false)[] = [
    !!everyone && reachOf(writing, audience, text, typed(everyone)),
    mentions.length > 0 && { kind: "mentionUnmatched", mentions },
    missed.some(overLimit) && { kind: "tooManyMentions", count: mentionsMax },
    users.some((user) => !earlier.includes(user)) && { kind: "mentionInEdit" },
  ];
  const unknown = pair || audience.groupsHidden
    ? undefined
    : users.find((user) => !membership.has(user) && unmatched.some((mention) => mention.user === user));
  return { hints: hints.filter((hint) => hint !== false), unknown };
}
