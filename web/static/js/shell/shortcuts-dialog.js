import { html } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { Dialog } from "../ui/dialog.js";
import { keyName } from "./keyboard.js";

const title = t("shortcuts.title");

/** @type {[string, string[][]][]} the headings, each with its actions and the keys that are pressed together for them */
const groups = [
  [t("list.label"), [
    [t("shortcuts.search"), "Ctrl K"],
    [t("shortcuts.nextConversation"), "Alt ↓"],
    [t("shortcuts.previousConversation"), "Alt ↑"],
    [t("shortcuts.nextUnread"), "Alt Shift ↓"],
    [t("shortcuts.previousUnread"), "Alt Shift ↑"],
    [t("unread.markAll"), "Shift Esc"],
    [t("shortcuts.searchConversation"), "Ctrl F"],
    [t("shortcuts.date"), "Ctrl G"],
    [t("shortcuts.call"), "Ctrl Shift H"],
    [t("shortcuts.close"), "Esc"],
  ]],
  [t("shortcuts.selectedMessage"), [
    [t("shortcuts.previousMessage"), "↑"],
    [t("shortcuts.nextMessage"), "↓"],
    [t("shortcuts.firstUnread"), "Home"],
    [t("shortcuts.latest"), "End"],
    [t("messages.reply"), "R"],
    [t("messages.replyInThread"), "T"],
    [t("messages.react"), "+"],
    [t("common.edit"), "E"],
    [t("messages.pin"), "P"],
    [t("messages.copyText"), "C"],
    [t("common.copyLink"), "L"],
    [t("messages.forward"), "F"],
    [t("messages.save"), "S"],
    [t("messages.viewProfile"), "I"],
    [t("messages.markUnread"), "U"],
    [t("messages.delete"), "Delete"],
  ]],
  [t("shortcuts.writing"), [
    [t("shortcuts.editLast"), "↑"],
    [t("shortcuts.bold"), "Ctrl B"],
    [t("shortcuts.italic"), "Ctrl I"],
    [t("shortcuts.code"), "Ctrl E"],
    [t("shortcuts.strikethrough"), "Ctrl Shift X"],
    [t("shortcuts.link"), "Ctrl K"],
  ]],
];

/** @param {string[]} shortcut */
const line = ([action, keys]) => html`<dt>${action}</dt><dd><span dir="ltr">${keys.split(" ").map((key) => html`<kbd>${keyName(key)}</kbd>`)}</span></dd>`;

export const ShortcutsDialog = ({ onClose }) => html`<${Dialog} label=${title} onClose=${onClose}><form class="dlg keys" method="dialog"><h2>${title}</h2>
  <div class="scroll" tabindex="0" role="group" aria-label=${title}>
    ${groups.map(([heading, shortcuts]) => html`<h3>${heading}</h3><dl>${shortcuts.map(line)}</dl>`)}</div>
  <div class="row"><button class="btn main">${t("common.done")}</button></div></form></${Dialog}>`;
