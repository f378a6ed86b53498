// The messages that were pinned for all.
import { html, useEffect, useState } from "../ui/view.js";
import { pollOf } from "../../sdk/controls.js";
import { withNotes } from "../../sdk/state/entries.js";
import { isCovered } from "../conversation/covered.js";
import { errorText } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { count } from "../lib/format.js";
import { useChanges } from "../lib/observable.js";
import { inOneLine } from "../messages/markdown.js";
import { SearchResults } from "../search/results.js";
import { Panel } from "../ui/panel.js";

const reloadPause = 1000; // ms; one read covers all changes within it, such as the votes of an audience

/** The text of a pinned message, or a poll's question and votes. @param {{entry: import("../../sdk/state/entries.js").Noted}} props */
function Summary({ entry }) {
  const poll = pollOf(entry, entry.note);
  if (!poll) return html`<span dir="auto">${inOneLine(entry)}</span>`;
  const tally = ({ text, votes }) => html`<span class="tally" key=${text}><bdi>${text}</bdi>
    <b role="img" aria-label=${t("controls.votes", { count: votes })}>${count(votes)}</b></span>`;
  return html`<span dir="auto">${inOneLine({ ...entry, text: poll.question, note: undefined })}</span>${poll.options.map(tally)}`;
}

export function PinsPanel({ model, room, at, onClose }) {
  useChanges(room, model.people);
  const [entries, setEntries] = useState(null);
  const [failure, setFailure] = useState("");
  const pinned = room.info?.pinned?.join();
  const [edits, setEdits] = useState(0);
  useEffect(() => {
    let timer;
    const reload = () => {
      timer = undefined;
      setEdits((n) => n + 1);
    };
    const mayChangePin = ({ type, target }) => type === "skip" || (["edit", "react"].includes(type) && room.info?.pinned?.includes(target));
    const take = (live) => live.some(mayChangePin) && (timer ??= setTimeout(reload, reloadPause));
    room.live.add(take);
    return () => {
      clearTimeout(timer);
      room.live.delete(take);
    };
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
    ${entries?.length > 0 && html`<${SearchResults} entries=${entries} model=${model} Summary=${Summary} onPick=${({ seq }) => visit(at, seq, onClose)} />`}
    ${failure && !entries && html`<p class="note bad pad" role="alert">${failure}</p>`}
    ${entries?.length === 0 && html`<div class="void"><p>${t("details.noPins")}</p></div>`}</${Panel}>`;
}

// Goes to a message, and leaves the panel where it covers the conversation.
export function visit(at, seq, onClose) {
  if (isCovered()) onClose();
  at.current?.go(seq);
}
