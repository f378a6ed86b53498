import { html } from "../ui/view.js";
import { Dialog } from "../ui/dialog.js";
import { keyName } from "./keyboard.js";

const keys = [
  ["Go to a conversation, or search", "Ctrl K"],
  ["Search here, go to a date", "Ctrl F G"],
  ["Next, previous conversation", "Alt ↓ ↑"],
  ["Next unread", "Alt Shift ↓"],
  ["Through messages", "↑ ↓"],
  ["On a message: reply, react, thread", "R + T"],
  ["Edit, pin, copy text, copy link", "E P C L"],
  ["Forward, save for yourself", "F S"],
  ["About its sender", "I"],
  ["Mark unread, delete", "U Delete"],
  ["Edit your last message, from an empty box", "↑"],
  ["Bold, italic, code", "Ctrl B I E"],
  ["Strikethrough", "Ctrl Shift X"],
  ["Turn the selected text into a link", "Ctrl K"],
  ["First new message, newest", "Home End"],
  ["Close, then back to writing", "Esc"],
];

export const ShortcutsDialog = ({ onClose }) => html`<${Dialog} label="Keyboard" onClose=${onClose}><form class="dlg keys" method="dialog"><h2>Keyboard</h2>
  <dl>${keys.map(([text, all]) => html`<dt>${text}</dt><dd>${all.split(" ").map((key) => html`<kbd>${keyName(key)}</kbd>`)}</dd>`)}</dl>
  <div class="row"><button class="btn main">Done</button></div></form></${Dialog}>`;
