import { errorText } from "../i18n/error-text.js";
import { trimmed } from "./draft.js";

/** Gives a message the text of the edit in the composer, where it stays until the server has it. @param {import("../state/model.js").Model} model */
export async function saveEdit(model, conv, draft, { mentions, preview, content_type }) {
  const { edit } = draft;
  if (edit.saving) return;
  const text = trimmed(edit.text);
  draft.edited(edit, { saving: true });
  for (;;) {
    try {
      await model.client.ready();
      if (draft.edit !== edit) return; // it was left meanwhile
      await model.client.editMessage(conv, edit.message.seq, { text, mentions, preview, ...(model.has("edit_content_type") && { content_type }) });
      return draft.edited(edit);
    } catch (error) {
      if (error.code !== "timeout") return draft.edited(edit, { error: errorText(error) });
    }
  }
}
