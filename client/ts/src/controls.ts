// Buttons and polls. chat/button.go and chat/poll.go have the same rules for Go.
import type { Client } from "./client.js";
import { newID } from "./ids.js";
import { structureOf } from "./message.js";
import type { Ack, Button, Entry, Note } from "./protocol.js";
import { ownReactions, sameReaction } from "./reactions.js";

/** The current state of a poll. */
export interface Poll {
  /** It has the message's content type. */
  question: string;
  options: PollOption[];
  /** Whether a user can vote for several options. */
  multiple: boolean;
  /** Whether the votes can no longer change. */
  closed: boolean;
}

/** One answer of a {@link Poll}. */
export interface PollOption {
  /** Plain text. */
  text: string;
  /** To vote, pass this to `Client.addReaction`. In a poll with a single choice, that replaces the user's earlier vote. */
  reaction: string;
  votes: number;
  /** Whether the user has voted for it. */
  own: boolean;
}

/** Returns the current buttons of a message. `note` is its note from a page of history, if it has one. */
export const buttonsOf = (message: Entry, note?: Note): Button[] => (note?.erased ? [] : (note?.buttons ?? structureOf(message).buttons ?? []));

/** Returns the current state of a poll, or undefined for another message. `note` is its note from a page of history, if it has one. */
export function pollOf(message: Entry, note?: Note): Poll | undefined {
  const rules = structureOf(message).poll;
  if (!rules || note?.erased) return undefined;
  const lines = (message.text ?? "").split("\n");
  const options = lines.slice(-rules.count).map((line) => {
    const reaction = line.slice(0, line.indexOf(" "));
    const same = (other: string) => sameReaction(other, reaction);
    const votes = note?.reactions?.find(({ text }) => same(text))?.count ?? 0;
    return { text: line.slice(reaction.length + 1), reaction, votes, own: ownReactions(note).some(same) };
  });
  return { question: lines.slice(0, -rules.count - 1).join("\n"), options, multiple: !!rules.multiple, closed: !!note?.poll_closed };
}

/** Clicks a button of the message `seq`, by sending a reply in its thread. It fails with the reason `button_gone` if the author has removed it. */
export const clickButton = (client: Client, conv: string, seq: number, { label, value }: Button): Promise<Ack> =>
  client.send({ conv, target: seq, only: "thread", text: label, click: value });

/** Permanently ends the voting in a poll. Its author and the admins may. */
export const closePoll = (client: Client, conv: string, seq: number): Promise<Ack> => client.request({ type: "close_poll", conv, id: newID(), target: seq });
