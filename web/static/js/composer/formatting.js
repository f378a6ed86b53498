import { html, pure, useLayoutEffect, useState } from "../ui/view.js";
import { replaceText } from "../../sdk/compose/textarea.js";
import { catalog, t } from "../i18n/translate.js";
import { keyName, letterOf } from "../shell/keyboard.js";
import { IconButton } from "../ui/icon-button.js";
import { insertLink, toggleMarker, togglePrefix } from "./format-selection.js";
import { onPaste } from "./paste.js";

/**
 * @typedef {object} Format
 * @property {string} label
 * @property {string} icon
 * @property {string} [keys] the shortcut, without Ctrl
 * @property {string} [marker]
 * @property {typeof toggleMarker} edit
 */

/** @type {Format[]} */
const formats = [
  { label: t("shortcuts.bold"), keys: "B", edit: toggleMarker, marker: "**", icon: "M6 10h5.5a3 3 0 0 1 0 6H6V4h4.5a3 3 0 0 1 0 6" },
  { label: t("shortcuts.italic"), keys: "I", edit: toggleMarker, marker: "_", icon: "M8.5 4h6M5.5 16h6M11.5 4l-3 12" },
  {
    label: t("shortcuts.strikethrough"), keys: "Shift X", edit: toggleMarker, marker: "~~",
    icon: "M3.5 10h13M13.5 6C12.5 3 6 3.3 6.5 7.3M6.2 13.8c1.3 3.4 8 2.8 7.3-1.2",
  },
  { label: t("shortcuts.code"), keys: "E", edit: toggleMarker, marker: "`", icon: "M7 6l-4 4 4 4M13 6l4 4-4 4" },
  { label: t("composer.link"), keys: "K", edit: insertLink, icon: "link" },
  { label: t("composer.list"), edit: togglePrefix, marker: "- ", icon: "M4 5.5h.01M4 10h.01M4 14.5h.01M8 5.5h8M8 10h8M8 14.5h8" },
  { label: t("composer.quote"), edit: togglePrefix, marker: "> ", icon: "M4 4v12M8 7h8M8 13h5" },
];
const toggleIcon = "M2 15 6 5l4 10M3.3 12h5.4M17.5 9.5V15M17.5 12.3a2.7 2.7 0 1 0 0 .01";

/** @param {HTMLTextAreaElement} area @param {Format} format */
function apply(area, format) {
  const edit = format.edit(area.value, area.selectionStart, area.selectionEnd, format.marker ?? "");
  replaceText(area, edit.text, edit.from, edit.to);
  area.setSelectionRange(...edit.select);
}

/** @param {KeyboardEvent} event */
function onKeyDown(event) {
  // On macOS, Ctrl with a letter moves the cursor. Windows reports AltGr as Ctrl+Alt.
  if (!(keyName("Ctrl") === "Ctrl" ? event.ctrlKey : event.metaKey) || event.altKey) return;
  const area = /** @type {HTMLTextAreaElement} */ (event.currentTarget);
  const pressed = (event.shiftKey ? "Shift " : "") + letterOf(event).toUpperCase();
  const format = formats.find(({ keys }) => keys === pressed);
  if (!format || (pressed === "K" && area.selectionStart === area.selectionEnd)) return; // without a selection, Ctrl+K opens the search
  event.preventDefault();
  apply(area, format);
}

/** Keeps the selection in the field, and a phone's keyboard open. @param {MouseEvent} event */
const keepFocus = (event) => event.preventDefault();

/**
 * Adds the formatting buttons, their shortcuts and the conversion of pasted rich text to the composer. The buttons share one tab stop. In a
 * narrow composer, they are behind a toggle.
 * @param {{box: {current: HTMLTextAreaElement}}} props
 */
export const Formatting = pure(({ box }) => {
  const [active, setActive] = useState(0);
  const [open, setOpen] = useState(false);
  useLayoutEffect(() => {
    const area = box.current;
    area.addEventListener("keydown", onKeyDown);
    area.addEventListener("paste", onPaste);
    return () => {
      area.removeEventListener("keydown", onKeyDown);
      area.removeEventListener("paste", onPaste);
    };
  }, []);
  const move = (/** @type {KeyboardEvent & {currentTarget: HTMLElement}} */ event) => {
    const step = catalog.dir === "rtl" ? -1 : 1;
    const next = { ArrowRight: active + step, ArrowLeft: active - step, Home: 0, End: -1 }[event.key];
    if (next === undefined || event.altKey) return;
    event.preventDefault();
    [...event.currentTarget.querySelectorAll("button")].at(next % formats.length)?.focus();
  };
  const button = (/** @type {Format} */ format, /** @type {number} */ i) => html`<${IconButton} icon=${format.icon} label=${format.label}
    hint=${format.keys && `${keyName("Ctrl")} ${format.keys}`} flip=${format.edit === togglePrefix} tabindex=${i === active ? 0 : -1}
    onFocus=${() => setActive(i)} onClick=${() => apply(box.current, format)} />`;
  return html`<${IconButton} class="tool format-toggle" icon=${toggleIcon} label=${t("composer.formatting")} aria-pressed=${open}
      onMouseDown=${keepFocus} onClick=${() => setOpen(!open)} />
    <div class="formats" role="toolbar" aria-label=${t("composer.formatting")} onMouseDown=${keepFocus} onKeyDown=${move}>${formats.map(button)}</div>`;
});
