import { html } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { IconButton } from "../ui/icon-button.js";
import { Icon } from "../ui/icons.js";

// The files that go with the next message.
export function AttachedURLs({ draft }) {
  const row = (file) => html`<li key=${file.url}><${Icon} name="file" s /><span class="cut" dir="auto">${file.name}</span>
    <${IconButton} icon="close" s label=${t("composer.removeFile", { name: file.name })}
      onClick=${() => draft.attach(draft.files.filter((f) => f !== file))} /></li>`;
  return html`<ul class="attached" aria-label=${t("composer.files")}>${draft.files.map(row)}</ul>`;
}
