import { textRunes } from "../message.js";
import { endsInCode, hasMarkdown } from "../messages/blocks.js";
import { everyoneOf, mayNotifyAll, mentionsOf } from "./audience.js";
const countFrom = 95_000; // characters
/** Removes blank lines around a text, and spaces at its end. Indentation and the empty cells of a table stay. */
export function trimmed(text) {
    const body = text.trimEnd();
    return body && body.replace(/^\s*\n/, "") + text.slice(body.length).replace(/[^\t].*/s, "");
}
/** Returns how many more characters fit into a message, which is negative beyond the limit, or undefined far from it. */
export const charactersLeft = (text) => (text.length < countFrom ? undefined : textRunes - [...text].length);
/** Returns the fields of a message that follow from its text. A reply that stays in its thread cannot notify everyone. */
export function composeText(text, audience, threadOnly = false) {
    return {
        text: trimmed(text),
        mentions: mentionsOf(text, audience),
        everyone: !threadOnly && mayNotifyAll(audience) ? everyoneOf(text, audience) : undefined,
        content_type: hasMarkdown(text) ? "text/markdown" : undefined,
    };
}
/** Returns what a key does in the field, if anything special. On a touch screen and inside a code block, Enter adds a line. */
export function actionOfKey(event, { shown, edit, reply }, caret, touch) {
    const { key } = event;
    if (event.shiftKey || event.altKey)
        return undefined;
    if (key === "Escape" && (edit || reply))
        return "cancel";
    if (key === "ArrowUp" && !shown)
        return "editLast";
    return key === "Enter" && (event.ctrlKey || event.metaKey || !(touch || endsInCode(shown.slice(0, caret)))) ? "send" : undefined;
}
/** Sends a draft's edit, which stays in the field until the server has it. It never rejects: the edit's `error` reports a failure. */
export async function saveEdit(client, draft, { text, mentions, preview, content_type }) {
    const { edit } = draft;
    if (!edit || edit.saving)
        return;
    const update = (state) => {
        if (draft.edit !== edit)
            return;
        if (!state && edit.text === edit.sent)
            return draft.cancel(); // it stays open if the user has typed more in the meantime
        Object.assign(edit, { saving: false, error: undefined, sent: edit.text }, state);
        void draft.save();
    };
    update({ saving: true });
    for (;;) {
        try {
            await client.ready();
            if (draft.edit !== edit)
                return;
            await client.editMessage(draft.conv, edit.message.seq, { text, mentions, preview, content_type });
            return update();
        }
        catch (error) {
            if (error.code !== "timeout")
                return update({ error: error });
        }
    }
}
