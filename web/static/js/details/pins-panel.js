// The messages that were pinned for all.
import { html, useEffect, useState } from "../ui/view.js";
import { withNotes } from "../../sdk/state/entries.js";
import { isCovered } from "../conversation/covered.js";
import { errorText } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { useChanges } from "../lib/observable.js";
import { SearchResults } from "../search/results.js";
import { Panel } from "../ui/panel.js";

export function PinsPanel({ model, room, at, onClose }) {
  useChanges(room, model.people);
  const [entries, setEntries] = useState(null);
  const [failure, setFailure] = useState("");
  const pinned = room.info?.pinned?.join();
  const [edits, setEdits] = useState(0);
  useEffect(() => {
    const take = (live) => live.some(({ type, target }) => type === "edit" && room.info?.pinned?.includes(target)) && setEdits((n) => n + 1);
    room.live.add(take);
    return () => room.live.delete(take);
  }, [room]);
  useEffect(() => {
    let current = true;
    model.client.history(room.id, { view: "pinned" }).then(
      (page) => current && setEntries(withNotes(page).reverse()),
      (error) => current && setFailure(errorText(error)),
    );
    return () => (current = false);
  }, [room, pinned, edits]);
  return html`<${Panel} title=${t("conversation.pinnedMessages")} sub=${model.title(room)} onClose=${onClose}>
    ${entries?.length > 0 && html`<${SearchResults} entries=${entries} model=${model} onPick=${({ seq }) => visit(at, seq, onClose)} />`}
    ${failure && !entries && html`<p class="note bad pad" role="alert">${failure}</p>`}
    ${entries?.length === 0 && html`<div class="void"><p>${t("details.noPins")}</p></div>`}</${Panel}>`;
}

// Goes to a message, and leaves the panel where it covers the conversation.
export function visit(at, seq, onClose) {
  if (isCovered()) onClose();
  at.current?.go(seq);
}
