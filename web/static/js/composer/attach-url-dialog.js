import { html, useState } from "../ui/view.js";
import { UserError } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { FormDialog } from "../ui/dialog.js";
import { Field } from "../ui/field.js";

// What a file is called that has no other name than its address.
function nameIn({ host, pathname }) {
  const last = pathname.split("/").findLast(Boolean) ?? host;
  try {
    return decodeURIComponent(last);
  } catch {
    return last; // a broken escape
  }
}

/** @param {string} text */
function webAddress(text) {
  try {
    if (/^https?:/i.test(text)) return new URL(text);
  } catch {
    // The same answer as for another scheme.
  }
  throw new UserError(t("composer.invalidUrl"));
}

// Adds a file to a message. The service keeps where it is, not the file.
export function AttachURLDialog({ onPick, onClose }) {
  const [address, setAddress] = useState("");
  const [name, setName] = useState("");
  const run = async () => {
    const url = webAddress(address.trim());
    onPick({ name: name.trim() || nameIn(url), url: url.href });
  };
  return html`<${FormDialog} title=${t("composer.attachFile")} button=${t("composer.attach")} disabled=${!address.trim()} run=${run} onClose=${onClose}>
    <${Field} id="address" label=${t("composer.url")} value=${address} onInput=${(event) => setAddress(event.target.value)}
      inputmode="url" dir="ltr" autocomplete="off" spellcheck="false" autofocus
      hint=${t("composer.urlHint")} />
    <${Field} id="name" label=${t("common.name")} value=${name} onInput=${(event) => setName(event.target.value)}
      maxlength="200" autocomplete="off" dir="auto" hint=${t("composer.fileNameHint")} /><//>`;
}
