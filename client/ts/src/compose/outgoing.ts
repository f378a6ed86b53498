// Turns what the user has written into a message or an edit.
import type { Client } from "../client.js";
import type { ChatError } from "../errors.js";
import { textRunes, type Message, type Revision } from "../message.js";
import { endsInCode, hasMarkdown } from "../messages/blocks.js";
import { everyoneOf, mayNotifyAll, mentionsOf, type Audience } from "./audience.js";
import type { Draft, DraftEdit } from "./draft.js";

const countFrom = 95_000; // characters

/** Removes blank lines around a text, and spaces at its end. Indentation and the empty cells of a table stay. */
export function trimmed(text: string): string {
  const body = text.trimEnd();
  return body && body.replace(/^\s*\n/, "") + text.slice(body.length).replace(/[^\t].*/s, "");
}

/** Returns how many more characters fit into a message, which is negative beyond the limit, or undefined far from it. */
export const charactersLeft = (text: string): number | undefined => (text.length < countFrom ? undefined : textRunes - [...text].length);

/** Returns the fields of a message that follow from its text. A reply that stays in its thread cannot notify everyone. */
export function composeText(text: string, audience: Audience, threadOnly = false): Pick<Message, "text" | "mentions" | "everyone" | "content_type"> {
  return {
    text: trimmed(text),
    mentions: mentionsOf(text, audience),
    everyone: !threadOnly && mayNotifyAll(audience) ? everyoneOf(text, audience) : undefined,
    content_type: hasMarkdown(text) ? "text/markdown" : undefined,
  };
}

type Key = Pick<KeyboardEvent, "key" | "shiftKey" | "altKey" | "ctrlKey" | "metaKey">;

/** Returns what a key does in the field, if anything special. On a touch screen and inside a code block, Enter adds a line. */
export function actionOfKey(
  event: Key, { shown, edit, reply }: Pick<Draft, "shown" | "edit" | "reply">, caret: number, touch: boolean,
): "cancel" | "editLast" | "send" | undefined {
  const { key } = event;
  if (event.shiftKey || event.altKey) return undefined;
  if (key === "Escape" && (edit || reply)) return "cancel";
  if (key === "ArrowUp" && !shown) return "editLast";
  return key === "Enter" && (event.ctrlKey || event.metaKey || !(touch || endsInCode(shown.slice(0, caret)))) ? "send" : undefined;
}

/** Sends a draft's edit, which stays in the field until the server has it. It never rejects: the edit's `error` reports a failure. */
export async function saveEdit(client: Client, draft: Draft, { text, mentions, preview, content_type }: Revision): Promise<void> {
  const { edit } = draft;
  if (!edit || edit.saving) return;
  const update = (state?: Partial<DraftEdit>) => {
    if (draft.edit !== edit) return;
    if (!state && edit.text === edit.sent) return draft.cancel(); // it stays open if the user has typed more in the meantime
    Object.assign(edit, { saving: false, error: undefined, sent: edit.text }, state);
    void draft.save();
  };
  update({ saving: true });
  for (;;) {
    try {
      await client.ready();
      if (draft.edit !== edit) return;
      await client.editMessage(draft.conv, edit.message.seq, { text, mentions, preview, content_type });
      return update();
    } catch (error) {
      if ((error as ChatError).code !== "timeout") return update({ error: error as ChatError });
    }
  }
}
