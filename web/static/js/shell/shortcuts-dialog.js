import { html } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { Dialog } from "../ui/dialog.js";
import { keyName } from "./keyboard.js";

const title = t("shortcuts.title");
const shortcuts = [
  [t("shortcuts.search"), "Ctrl K"],
  [t("shortcuts.searchConversation"), "Ctrl F G"],
  [t("shortcuts.nextConversation"), "Alt ↓ ↑"],
  [t("shortcuts.nextUnread"), "Alt Shift ↓"],
  [t("shortcuts.selectMessage"), "↑ ↓"],
  [t("shortcuts.reply"), "R + T"],
  [t("shortcuts.edit"), "E P C L"],
  [t("shortcuts.forward"), "F S"],
  [t("shortcuts.profile"), "I"],
  [t("shortcuts.markUnread"), "U Delete"],
  [t("shortcuts.editLast"), "↑"],
  [t("shortcuts.format"), "Ctrl B I E"],
  [t("shortcuts.strikethrough"), "Ctrl Shift X"],
  [t("shortcuts.link"), "Ctrl K"],
  [t("shortcuts.firstUnread"), "Home End"],
  [t("shortcuts.close"), "Esc"],
];

export const ShortcutsDialog = ({ onClose }) => html`<${Dialog} label=${title} onClose=${onClose}><form class="dlg keys" method="dialog"><h2>${title}</h2>
  <dl>${shortcuts.map(([text, keys]) => html`<dt>${text}</dt><dd>${keys.split(" ").map((key) => html`<kbd>${keyName(key)}</kbd>`)}</dd>`)}</dl>
  <div class="row"><button class="btn main">${t("common.done")}</button></div></form></${Dialog}>`;
