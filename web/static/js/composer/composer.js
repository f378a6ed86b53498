import { html, useEffect, useRef, useState } from "../ui/view.js";
import { actionOfKey, charactersLeft, composeText, saveEdit } from "../../sdk/compose/outgoing.js";
import { replaceText } from "../../sdk/compose/textarea.js";
import { isEditable } from "../../sdk/messages/actions.js";
import { isErased, isMessage } from "../../sdk/state/entries.js";
import { Attachments } from "../attachments/attachment-list.js";
import { useChannelLinks, withChannelLinks } from "../channels/link-text.js";
import { parseCommand } from "../commands/parse.js";
import { t } from "../i18n/translate.js";
import { spanName } from "../lib/format.js";
import { useChanges } from "../lib/observable.js";
import { IconButton } from "../ui/icon-button.js";
import { Icon } from "../ui/icons.js";
import { lazy } from "../ui/lazy.js";
import { audienceIn } from "./audience.js";
import { useText } from "./textarea.js";

const AttachedURLs = lazy(() => import("./attached-urls.js"), "AttachedURLs", "idle");
const Autocomplete = lazy(() => import("./autocomplete.js"), "Autocomplete", "idle");
const CommandRunner = lazy(() => import("../commands/runner.js"), "CommandRunner", "idle");
const DraftConflict = lazy(() => import("../drafts/conflict.js"), "DraftConflict", "idle");
const DraftContext = lazy(() => import("./draft-context.js"), "DraftContext", "idle");
const DraftPreview = lazy(() => import("./draft-preview.js"), "DraftPreview", "idle");
const Formatting = lazy(() => import("./formatting.js"), "Formatting", "idle");
const Hints = lazy(() => import("./hints.js"), "Hints", "idle");
const Menu = lazy(() => import("../ui/menu.js"), "Menu", "idle");
const PollButton = lazy(() => import("./poll-dialog.js"), "PollButton", "idle");
const ScheduleButton = lazy(() => import("../scheduled/buttons.js"), "ScheduleButton", "idle");
const Stacking = lazy(() => import("./stacking.js"), "Stacking", "idle");

const touch = matchMedia("(pointer: coarse)");

// The field in which a message is written or edited. It is never disabled, and keeps the focus. `onSend` gets each new message.
export function Composer({ model, room, log = room.log, draft, label, placeholder, onSend, box, threadOnly, target, stacked }) {
  const { edit, reply } = draft;
  const [{ sent, attempt }, draw] = useState({}); // the last message or command, until the next input
  const [suggesting, setSuggesting] = useState(false);
  const source = draft.shown;
  const [text, links] = useChannelLinks(source);
  const command = !edit && parseCommand(source);
  useChanges(draft, model.status);
  useText(box, text);
  const [emoji, setEmoji] = useState(false);
  const link = useRef(); // that is to get a preview
  const files = edit ? [] : draft.files;
  const tray = !edit && model.files?.tray(room.id, draft.key);
  const uploading = tray && draft.uploads.length > 0;
  const left = charactersLeft(source) ?? null;

  useEffect(() => {
    const elsewhere = model.embedded && !document.hasFocus(); // the visitor is using the site around the frame
    if ((!touch.matches && !elsewhere) || edit || reply) box.current.focus({ preventScroll: true });
    return () => draft.save();
  }, [draft, reply]);

  const onInput = ({ target: { value } }) => {
    const written = withChannelLinks(value, links);
    if (written === draft.shown) return; // it came from the draft
    draft.write(written);
    draw({});
    if (value && !edit && !parseCommand(value)) room.tellTyping();
  };
  const sendable = (text.trim() || files.length > 0 || uploading) && (left ?? 0) >= 0;
  const compose = (written = source) => ({
    ...composeText(written, audienceIn(model, room), threadOnly),
    preview: link.current,
    ...(files.length && { attachments: files }),
    ...(uploading && { tray }),
  });
  const post = (written) => {
    const message = compose(written);
    if (edit) saveEdit(model.client, draft, message);
    else onSend(message);
    draw({ sent: message });
    if (!edit) draft.clear();
    box.current.focus({ preventScroll: true });
  };
  const send = () => {
    if (!sendable) return;
    if (!command) return post(source);
    draw({ attempt: { ...command, source } });
    box.current.focus({ preventScroll: true });
  };
  const schedule = html`<${ScheduleButton} model=${model} room=${room} draft=${draft} compose=${compose} target=${target} threadOnly=${threadOnly} />`;
  // A poll or a voice message takes the draft's quote, but not its text.
  const sendOther = (message) => {
    onSend(message);
    draft.cancel();
  };
  const go = html`<button class="go" aria-label=${edit ? t("common.save") : t("common.send")} disabled=${!sendable} onClick=${send}>
    <${Icon} name=${edit ? "check" : "send"} /></button>`;
  const editLast = () => {
    const last = log.newest?.entries.findLast((e) => isMessage(e) && e.sender === model.me && !isErased(e));
    if (last && isEditable(last)) draft.startEdit(last);
  };
  const actions = { cancel: () => draft.cancel(), editLast, send };
  const onKeyDown = (event) => {
    const action = actionOfKey(event, { shown: text, edit, reply }, box.current.selectionStart, touch.matches);
    if (!action) return;
    event.preventDefault();
    actions[action]();
  };

  return html`<div class="composer">
    ${!attempt && (command || /[@＠:#＃]/.test(text)) && html`<${Autocomplete} model=${model} room=${room} box=${box} text=${text} links=${links}
      edit=${edit} threadOnly=${threadOnly} onToggle=${setSuggesting} />`}
    ${draft.other && !edit && html`<${DraftConflict} draft=${draft} />`}
    ${(edit || reply) && html`<${DraftContext} model=${model} room=${room} log=${log} draft=${draft} />`}
    ${!room.private && !command && text.includes("://") && model.has("previews") &&
      html`<${DraftPreview} client=${model.client} draft=${draft} link=${link} />`}
    ${files.length > 0 && html`<${AttachedURLs} draft=${draft} />`}
    <${Hints} model=${model} room=${room} edit=${edit} text=${command ? "" : source} sent=${sent} threadOnly=${threadOnly} left=${left}
      suggesting=${suggesting} />
    ${attempt && html`<${CommandRunner} key=${attempt.source} model=${model} room=${room} draft=${draft} attempt=${attempt} post=${post}
      onSend=${sendOther} onClose=${() => draw({})}>${schedule}<//>`}
    <div class="box">
      ${!touch.matches && html`<${IconButton} icon="smile" label=${t("emoji.title")} expanded=${emoji} onClick=${() => setEmoji(!emoji)} />`}
      ${tray && html`<${Attachments} part="UploadTray" store=${model.files} tray=${tray} box=${box} />`}
      <textarea ref=${box} rows="1" dir=${text ? "auto" : null} aria-label=${label}
        placeholder=${room.slow ? t("composer.slowMode", { duration: spanName(room.slow) }) : placeholder}
        onInput=${onInput} onKeyDown=${onKeyDown} enterkeyhint=${touch.matches ? "enter" : "send"}></textarea>
      <${Formatting} box=${box} /><${Stacking} box=${box} empty=${!text} always=${stacked} />
      ${sendable ? !command && schedule : !edit && html`<${PollButton} model=${model} room=${room} onSend=${sendOther} />`}
      ${tray && !text && !sendable ? html`<${Attachments} part="Microphone" tray=${tray} onSend=${() => sendOther({ text: "", tray })}>${go}<//>` : go}
      ${emoji && html`<${Menu} label=${t("emoji.title")} verb="insert"
        onEmoji=${(sign) => replaceText(box.current, sign)} onClose=${() => setEmoji(false)} />`}</div></div>`;
}
