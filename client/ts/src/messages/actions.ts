// The actions that a message offers, and those that need more than one call of the client.
import type { Permissions } from "../access.js";
import type { Client } from "../client.js";
import { isPrivate, structureOf } from "../message.js";
import type { Entry } from "../protocol.js";
import { countReaction, sameReaction } from "../reactions.js";
import type { Noted } from "../state/entries.js";
import type { TimelineMessage } from "../state/snapshot.js";
import { requireConnection } from "./connected.js";

/** Something that the user can do with a message. */
export type MessageAction = "react" | "quote" | "thread" | "edit" | "copy" | "report" | "delete";

/** A message that the user changes. */
export interface ActionTarget {
  conv: string;
  seq: number;
  /** Set for a former member, who receives no more entries. It applies the change to the loaded messages instead. */
  amend?(this: void, change: Entry): void;
}

type Counts = TimelineMessage["reactions"];

/** Returns whether the author of a message may change its text. A forward, a poll, a click and a call must stay as they were sent. */
export function isEditable(entry: Entry): boolean {
  const { forward, poll, click, call } = structureOf(entry);
  return ![forward, poll, click, call].some(Boolean);
}

/** Returns the actions that a message offers to the user `me`, in the order of a menu. */
export function offeredActions({ sender, deleted, text, entry }: TimelineMessage, may: Permissions, me: string): MessageAction[] {
  if (deleted) return [];
  const own = sender === me;
  const editable = !!entry && isEditable(entry) && !(entry as Noted).unreadable;
  const offered: Record<MessageAction, boolean> = {
    react: may.react,
    quote: may.reply,
    thread: may.reply,
    edit: may.reply && own && editable,
    copy: !!text,
    report: may.report && !own,
    delete: own ? may.deleteOwn : may.deleteOthers,
  };
  return (Object.keys(offered) as MessageAction[]).filter((action) => offered[action]);
}

/** Adds up equal reactions, which older messages may have in two spellings. */
export const foldReactions = (reactions: Counts): Counts => reactions.reduce<Counts>((all, { text, count }) => countReaction(all, text, count), []);

/** Returns whether a list of reactions contains an emoji in any spelling. */
export const hasReaction = (reactions: readonly string[], emoji: string): boolean => reactions.some((one) => sameReaction(one, emoji));

/** Adds a reaction, or removes it if it is among the user's `own` ones. */
export async function toggleReaction(client: Client, { conv, seq, amend }: ActionTarget, own: readonly string[], emoji: string): Promise<void> {
  await requireConnection(client);
  const remove = hasReaction(own, emoji);
  // A former member of an encrypted conversation can remove only their latest reaction.
  const single = isPrivate(conv) && amend && sameReaction(emoji, own.at(-1));
  const { dup } = await (single ? client.react(conv, seq, remove ? "" : emoji) : client[remove ? "removeReaction" : "addReaction"](conv, seq, emoji));
  if (remove && !dup) amend?.({ type: "react", sender: client.user, target: seq, title: emoji } as Entry);
}

/** Deletes a message for everyone. */
export async function deleteMessage(client: Client, { conv, seq, amend }: ActionTarget): Promise<void> {
  await client.erase(conv, seq);
  amend?.({ type: "redact", sender: client.user, target: seq } as Entry);
}
