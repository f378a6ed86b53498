// The snapshots of timelines.
import { contentOf } from "../content.js";
import { buttonsOf, pollOf } from "../controls.js";
import { structureOf, writtenAt } from "../message.js";
import { ownReactions } from "../reactions.js";
/** Returns the current state of a message. */
export function messageOf({ note, ...entry }) {
    const content = contentOf(entry, note);
    const { seq, id, sender, target } = entry;
    const { reactions = [], own, replies = 0 } = note ?? {};
    const mine = { own: own || undefined, ownReactions: ownReactions(note) };
    const sent = content.deleted ? { attachments: [] } : { attachments: structureOf(entry).attachments ?? [], entry };
    const buttons = buttonsOf(entry, note);
    const poll = pollOf(entry, note);
    const controls = { ...(buttons.length > 0 && { buttons }), ...(poll && { poll }) };
    return { seq, id, sender, time: writtenAt(entry), target, ...content, ...sent, ...controls, reactions, ...mine, replies, interrupted: false };
}
