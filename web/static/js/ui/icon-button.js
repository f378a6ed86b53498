import { html } from "./view.js";
import { t } from "../i18n/translate.js";
import { Icon } from "./icons.js";

// A button that shows only an icon. hint is its key; expanded tells of the menu that it opens.
export const IconButton = ({ icon, label, hint, expanded, s, flip, ...attributes }) =>
  html`<button class="tool" aria-label=${label} title=${hint ? t("ui.withShortcut", { label, key: hint }) : label} ...${attributes}
    aria-haspopup=${expanded === undefined ? null : "menu"} aria-expanded=${expanded}><${Icon} name=${icon} s=${s} flip=${flip} /></button>`;
