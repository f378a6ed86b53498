import { html, useState } from "../ui/view.js";
import { isCovered } from "../conversation/covered.js";
import { t } from "../i18n/translate.js";
import { addressOf } from "../shell/links.js";
import { FormDialog } from "../ui/dialog.js";

const field = (ms) => new Date(ms - new Date(ms).getTimezoneOffset() * 60_000).toISOString().slice(0, 10);

// Goes to the first message of a day, or the next one after it.
export function GoToDate({ model, room, at, go, onClose }) {
  const [date, setDate] = useState(field(Date.now()));
  const run = async () => {
    const { entries } = await model.client.history(room.id, { time: +new Date(`${date}T00:00`), limit: 1 });
    if (isCovered()) go(addressOf(room.id));
    if (entries.length) at.current.go(entries[0].seq, true);
    else at.current.newest();
  };
  return html`<${FormDialog} title=${t("search.jumpToDate")} button=${t("search.go")} disabled=${!date} run=${run} onClose=${onClose}>
    <input class="input" type="date" value=${date} max=${field(Date.now())}
      onInput=${(event) => setDate(event.target.value)} aria-label=${t("search.date")} /></${FormDialog}>`;
}
