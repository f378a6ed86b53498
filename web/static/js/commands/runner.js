import { html, useLayoutEffect, useRef, useState } from "../ui/view.js";
import { newID } from "../../sdk/ids.js";
import { withoutChannelLinks } from "../channels/link-text.js";
import { errorText } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { navigate } from "../shell/links.js";
import { Icon } from "../ui/icons.js";
import { runCommand } from "./commands.js";

/**
 * @typedef {object} Props
 * @property {import("../../sdk/index.js").Draft} draft
 * @property {{source: string, name: string, rest: string}} attempt is a new object each time the user submits the text
 * @property {(text: string) => void} post
 * @property {(message: object) => void} onSend
 * @property {unknown} children further ways to send the text as a message
 */

/**
 * Runs a command and shows the outcome. The command stays in the draft until it has succeeded, and only a button posts it as a message.
 * @param {import("./commands.js").Place & Props} props
 */
export function CommandRunner({ model, room, draft, attempt, post, onSend, children }) {
  const { source, name, rest } = attempt;
  const [id] = useState(() => newID());
  const [{ status, failure }, setOutcome] = useState({});
  const [dialog, setDialog] = useState(null);
  const state = useRef({ running: false, shown: true }).current;
  const go = (/** @type {string} */ path) => void (state.shown && navigate(path)); // a slow command must not interrupt what the user does next
  const done = (confirmation = "") => {
    if (draft.text.startsWith(source)) draft.replace(draft.text.slice(source.length).trimStart(), draft.reply);
    setOutcome({ status: confirmation });
  };
  const run = async () => {
    const open = (/** @type {Function} */ view, props = {}) => setDialog({ view, props });
    const waiting = { status: t("common.loading") };
    state.running = true;
    setOutcome(waiting);
    await runCommand(name, { model, room, draft, id, rest: withoutChannelLinks(rest), source: rest, go, post, onSend, open, done }).then(
      () => setOutcome((outcome) => (outcome === waiting ? {} : outcome)),
      (error) => setOutcome({ failure: errorText(error, (user) => model.people.name(user)) }),
    );
    state.running = false;
  };
  useLayoutEffect(() => void (state.running || draft.text !== source || run()), [attempt]);
  useLayoutEffect(() => () => (state.shown = false), []);
  return html`<p class="left command-status" role="status">${status}</p>
    ${failure && draft.text === source && html`<div class="command-failure"><p role="alert"><${Icon} name="alert" s />${failure}</p>
      ${children}<button class="btn s" onClick=${() => post(source)}>${t("commands.sendAsMessage")}</button></div>`}
    ${dialog && html`<${dialog.view} model=${model} room=${room} go=${navigate} ...${dialog.props} onClose=${() => setDialog(null)} />`}`;
}
