const plain = (emoji = "") => emoji.replace(/[\ufe0e\ufe0f]/g, "");
/** Returns whether two emoji are equal when variation selectors, which only some keyboards add, are ignored. */
export const sameReaction = (a, b) => plain(a) === plain(b);
/** Returns all of the user's reactions to a message, oldest first. */
export const ownReactions = ({ own, own_others = [] } = {}) => (own ? [...own_others, own] : own_others);
/** Returns a message's note after a `react` entry, which removes the sender's emoji `title` and then adds `text`. */
export function applyReaction(note, { sender, title, text }, self) {
    const reactions = countReaction(countReaction(note.reactions ?? [], title, -1), text, 1);
    if (sender !== self)
        return { ...note, reactions };
    const before = ownReactions(note);
    const removed = before.findIndex((emoji) => sameReaction(emoji, title));
    return { ...note, reactions, own: text, own_others: before.filter((_, i) => i !== removed) };
}
/** Returns the counts after adding `change` to that of an emoji. */
export function countReaction(counts, emoji, change) {
    if (!emoji)
        return counts;
    // A message that release 0.2.0 stored may count two spellings separately.
    const found = counts.find(({ text }) => text === emoji) ?? counts.find(({ text }) => sameReaction(text, emoji));
    const next = found ? counts.map((one) => (one === found ? { ...one, count: one.count + change } : one)) : [...counts, { text: emoji, count: change }];
    return next.filter(({ count }) => count > 0);
}
