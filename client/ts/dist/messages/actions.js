import { isPrivate, structureOf } from "../message.js";
import { countReaction, sameReaction } from "../reactions.js";
import { requireConnection } from "./connected.js";
/** Returns whether the author of a message may change its text. A forward, a poll, a click and a call must stay as they were sent. */
export function isEditable(entry) {
    const { forward, poll, click, call } = structureOf(entry);
    return ![forward, poll, click, call].some(Boolean);
}
/** Returns the actions that a message offers to the user `me`, in the order of a menu. */
export function offeredActions({ sender, deleted, text, entry }, may, me) {
    if (deleted)
        return [];
    const own = sender === me;
    const editable = !!entry && isEditable(entry) && !entry.unreadable;
    const offered = {
        react: may.react,
        quote: may.reply,
        thread: may.reply,
        edit: may.reply && own && editable,
        copy: !!text,
        report: may.report && !own,
        delete: own ? may.deleteOwn : may.deleteOthers,
    };
    return Object.keys(offered).filter((action) => offered[action]);
}
/** Adds up equal reactions, which older messages may have in two spellings. */
export const foldReactions = (reactions) => reactions.reduce((all, { text, count }) => countReaction(all, text, count), []);
/** Returns whether a list of reactions contains an emoji in any spelling. */
export const hasReaction = (reactions, emoji) => reactions.some((one) => sameReaction(one, emoji));
/** Adds a reaction, or removes it if it is among the user's `own` ones. */
export async function toggleReaction(client, { conv, seq, amend }, own, emoji) {
    await requireConnection(client);
    const remove = hasReaction(own, emoji);
    // A former member of an encrypted conversation can remove only their latest reaction.
    const single = isPrivate(conv) && amend && sameReaction(emoji, own.at(-1));
    const { dup } = await (single ? client.react(conv, seq, remove ? "" : emoji) : client[remove ? "removeReaction" : "addReaction"](conv, seq, emoji));
    if (remove && !dup)
        amend?.({ type: "react", sender: client.user, target: seq, title: emoji });
}
/** Deletes a message for everyone. */
export async function deleteMessage(client, { conv, seq, amend }) {
    await client.erase(conv, seq);
    amend?.({ type: "redact", sender: client.user, target: seq });
}
