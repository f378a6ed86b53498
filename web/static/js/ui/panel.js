import { html } from "./view.js";
import { t } from "../i18n/translate.js";
import { IconButton } from "./icon-button.js";

// What opens beside a conversation, and over it in a narrow window.
export const Panel = ({ title, sub, onClose, children }) => html`<aside class="side" aria-label=${title}>
  <header class="bar"><${IconButton} class="tool back" icon="back" label=${t("common.back")} onClick=${onClose} />
    <div class="grow"><h2 class="cut">${title}</h2>${sub && html`<p class="soft cut" dir="auto">${sub}</p>`}</div>
    <${IconButton} class="tool shut" icon="close" label=${t("common.close")} hint="Esc" onClick=${onClose} /></header>${children}</aside>`;
