// The clip of the box, and the tray with the files that go with the next message.
import { html, useState } from "../ui/view.js";
import { formatDuration, isVisual } from "../../sdk/media/kinds.js";
import { pixelsMax } from "../../sdk/media/scale.js";
import { filesMax, trayMax } from "../../sdk/media/tray.js";
import { t } from "../i18n/translate.js";
import { formatSize } from "../lib/file-size.js";
import { useChanges } from "../lib/observable.js";
import { FormDialog } from "../ui/dialog.js";
import { Field } from "../ui/field.js";
import { IconButton } from "../ui/icon-button.js";
import { lazy } from "../ui/lazy.js";
import { Blur, choose, icon, Name, ProgressRing, FileIcon, SafeImage, uploadErrorText } from "./components.js";
import { describeFiles } from "./describe.js";
import { useDrops } from "./drop.js";
import { LocationQuestion } from "./location-question.js";
import { usePreview } from "./media.js";

const Menu = lazy(() => import("../ui/menu.js"), "Menu");

const touch = matchMedia("(pointer: coarse)");

// Phones have no one chooser for everything. Asked for JPEG, they convert photos that other browsers cannot open.
/** @type {[icon: string, text: string, options: object][]} */
const sources = [
  ["picture", t("attachments.photosAndVideos"), { multiple: "", accept: "image/jpeg,image/png,image/gif,image/webp,video/*" }],
  ["camera", t("attachments.camera"), { accept: "image/*", capture: "environment" }],
  ["file", t("attachments.files"), { multiple: "" }],
];

export function UploadTray({ store, tray, box }) {
  useChanges(tray);
  const [menu, setMenu] = useState(false);
  const take = (files) => {
    tray.add(files);
    if (!touch.matches) box.current?.focus();
  };
  const target = useDrops(box, take);
  const open = () => (touch.matches ? setMenu(!menu) : choose({ multiple: "" }, take));
  const actions = sources.map(([name, text, options]) => ({ icon: icon(name), text, run: () => choose(options, take) }));
  const place = target && Object.fromEntries(["left", "top", "width", "height"].map((name) => [name, `${target[name]}px`]));
  return html`${tray.uploads.length > 0 && html`<${Tray} store=${store} tray=${tray} onAdd=${open} />`}
    <${IconButton} icon="clip" label=${t("attachments.attachFiles")} expanded=${touch.matches ? menu : undefined} onClick=${open} />
    ${menu && html`<${Menu} label=${t("attachments.attachMenu")} actions=${actions} onClose=${() => setMenu(false)} />`}
    ${target && html`<div class="drop" style=${place}><div><${FileIcon} name="picture" />
      <h2>${t("attachments.dropHere")}</h2><p>${t("attachments.dropHint")}</p></div></div>`}`;
}

function Tray({ store, tray, onAdd }) {
  const [captioned, setCaptioned] = useState(null);
  const { uploads: pieces, attachments: going, original, originalBytes } = tray;
  return html`<div class="tray"><ul aria-label=${t("attachments.files")}>
      ${pieces.map((piece) => html`<${TrayPiece} key=${piece.key} store=${store} piece=${piece} onOpen=${() => setCaptioned(piece)} />`)}
      ${pieces.length < trayMax && html`<li key="add"><${IconButton} class="add" icon="plus" label=${t("attachments.addMore")} onClick=${onAdd} /></li>`}</ul>
    ${originalBytes > 0 && html`<label class="full"><input type="checkbox" checked=${original} onChange=${() => tray.setOriginal(!original)} />
      <span>${t("attachments.originalQuality", { size: formatSize(originalBytes) })}</span></label>`}
    ${going.length > filesMax && html`<p class="full soft" role="status">
      <span>${t("attachments.splitIntoMessages", { count: Math.ceil(going.length / filesMax) })}</span>
      ${pieces.length >= trayMax && html`<span>${t("attachments.trayFull")}</span>`}</p>`}
    <${LocationQuestion} pieces=${pieces} />
    ${captioned && html`<${Caption} store=${store} piece=${captioned} onClose=${() => setCaptioned(null)} />`}</div>`;
}

/** Shows what a file is, how far it has come, and why it does not go. */
function TrayPiece({ store, piece, onOpen }) {
  const { attachment: file, conv, state, error } = piece;
  const why = error && uploadErrorText(error);
  const source = usePreview(store, conv, file, piece);
  const visual = isVisual(file) && !why && !!(source.url || file.width);
  const ring = !["done", "refused"].includes(state) && html`<${ProgressRing} piece=${piece} />`;
  const picture = html`${source.url ? html`<${SafeImage} source=${source} max=${pixelsMax} />` : file.blur && html`<${Blur} hash=${file.blur} />`}
    ${ring || html`<button type="button" class="press" aria-label=${t("attachments.editAltText", { name: file.name })} onClick=${onOpen}></button>`}
    ${(file.alt || file.duration_ms) &&
      html`<span class="shade length num">${file.alt ? t("attachments.altTextBadge") : formatDuration(file.duration_ms)}</span>`}`;
  const row = html`${ring || html`<${FileIcon} name=${why ? "alert" : file.wave ? "mic" : "file"} />`}
    <span class="grow"><${Name} name=${file.wave ? describeFiles([file]) : file.name} />
      <small class="soft" role=${why ? "alert" : null}>${why || formatSize(file.size)}</small></span>`;
  return html`<li class="piece ${visual ? "visual" : ""} ${why ? "wrong" : ""}">${visual ? picture : row}
    ${(why || !ring) && html`<${IconButton} class="off" icon="close" s label=${t("attachments.remove", { name: file.name })}
      onClick=${() => piece.remove()} />`}</li>`;
}

function Caption({ store, piece, onClose }) {
  const { attachment: file, conv } = piece;
  const [text, setText] = useState(file.alt ?? "");
  const { url } = usePreview(store, conv, file, piece);
  return html`<${FormDialog} title=${t("attachments.altTextTitle")} button=${t("common.done")} run=${() => piece.describe(text.trim())} onClose=${onClose}>
    ${url && html`<img class="large" src=${url} alt="" />`}
    <${Field} id="caption" label=${t("attachments.altText")} value=${text} onInput=${(event) => setText(event.target.value)}
      maxlength="250" dir="auto" autofocus autocomplete="off" hint=${t("attachments.altTextHint")} /><//>`;
}
