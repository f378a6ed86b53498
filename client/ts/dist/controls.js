import { newID } from "./ids.js";
import { structureOf } from "./message.js";
import { ownReactions, sameReaction } from "./reactions.js";
/** Returns the current buttons of a message. `note` is its note from a page of history, if it has one. */
export const buttonsOf = (message, note) => (note?.erased ? [] : (note?.buttons ?? structureOf(message).buttons ?? []));
/** Returns the current state of a poll, or undefined for another message. `note` is its note from a page of history, if it has one. */
export function pollOf(message, note) {
    const rules = structureOf(message).poll;
    if (!rules || note?.erased)
        return undefined;
    const lines = (message.text ?? "").split("\n");
    const options = lines.slice(-rules.count).map((line) => {
        const reaction = line.slice(0, line.indexOf(" "));
        const same = (other) => sameReaction(other, reaction);
        const votes = note?.reactions?.find(({ text }) => same(text))?.count ?? 0;
        return { text: line.slice(reaction.length + 1), reaction, votes, own: ownReactions(note).some(same) };
    });
    return { question: lines.slice(0, -rules.count - 1).join("\n"), options, multiple: !!rules.multiple, closed: !!note?.poll_closed };
}
/** Clicks a button of the message `seq`, by sending a reply in its thread. It fails with the reason `button_gone` if the author has removed it. */
export const clickButton = (client, conv, seq, { label, value }) => client.send({ conv, target: seq, only: "thread", text: label, click: value });
/** Permanently ends the voting in a poll. Its author and the admins may. */
export const closePoll = (client, conv, seq) => client.request({ type: "close_poll", conv, id: newID(), target: seq });
