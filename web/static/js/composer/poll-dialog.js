import { html, useState } from "../ui/view.js";
import { optionFields, pollMessage, pollOptionLengthMax } from "../../sdk/messages/controls.js";
import { t } from "../i18n/translate.js";
import { FormDialog } from "../ui/dialog.js";
import { Field } from "../ui/field.js";
import { IconButton } from "../ui/icon-button.js";

/** @typedef {import("../commands/commands.js").Place & {onSend: (message: object) => void}} Props */

/** @param {import("../commands/commands.js").Place} place */
export const offersPolls = ({ room }) => !room.private && !room.saved && !room.ticket; // the visitor of a ticket can still vote

/** The composer's button for a new poll. Between two people, the command /poll is enough. @param {Props} props */
export function PollButton(props) {
  const [open, setOpen] = useState(false);
  if (!offersPolls(props) || props.model.embedded || !(props.room.size > 2)) return null;
  return html`<${IconButton} icon="poll" label=${t("controls.newPoll")} aria-haspopup="dialog" onClick=${() => setOpen(true)} />
    ${open && html`<${PollDialog} onSend=${props.onSend} onClose=${() => setOpen(false)} />`}`;
}

/** @param {{initial?: string, onSend: (message: object) => void, onClose: () => void}} props */
export function PollDialog({ initial = "", onSend, onClose }) {
  const [question, setQuestion] = useState(initial);
  const [typed, setTyped] = useState([]);
  const [multiple, setMultiple] = useState(false);
  const options = optionFields(typed);
  const message = pollMessage(question, options, multiple);
  const field = (text, i) => html`<${Field} key=${i} id="poll-option-${i}" label=${t("controls.option", { number: i + 1 })} dir="auto" value=${text}
    maxlength=${pollOptionLengthMax} autocomplete="off" onInput=${({ target }) => setTyped(options.map((old, at) => (at === i ? target.value : old)))} />`;
  return html`<${FormDialog} title=${t("controls.newPoll")} button=${t("common.send")} disabled=${!message} run=${() => message && onSend(message)}
    onClose=${onClose}>
    <${Field} id="poll-question" label=${t("controls.question")} dir="auto" value=${question} autocomplete="off" autofocus
      onInput=${({ target }) => setQuestion(target.value)} />
    ${options.map(field)}
    <label class="poll-multiple"><input type="checkbox" checked=${multiple} onChange=${({ target }) => setMultiple(target.checked)} />
      ${t("controls.multiple")}</label>
    <p class="soft">${t("controls.notAnonymous")}</p><//>`;
}
