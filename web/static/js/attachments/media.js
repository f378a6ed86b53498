// The files of a message: pictures and films, voice notes, and all others as rows.
import { html, useEffect, useMemo, useState } from "../ui/view.js";
import { boxOf, dimensionsOf, formatDuration, isVisual, kindOf } from "../../sdk/media/kinds.js";
import { mosaic } from "../../sdk/media/mosaic.js";
import { inlinePath, previewPath } from "../../sdk/media/paths.js";
import { pixelsMax } from "../../sdk/media/scale.js";
import { filePath } from "../../sdk/files.js";
import { isPrivate } from "../../sdk/index.js";
import { t } from "../i18n/translate.js";
import { formatSize } from "../lib/file-size.js";
import { useChanges } from "../lib/observable.js";
import { Blur, mediaLabel, Name, ProgressRing, FileIcon, SafeImage, uploadErrorText } from "./components.js";
import { LocationQuestion } from "./location-question.js";
import { describeFiles } from "./describe.js";
import { unavailableText, useSource } from "./source.js";
import { Voice } from "./voice.js";

const side = 420; // pixels of the longer side of a single picture

const extensionOf = (name) => name.match(/\.(\w{1,4})$/)?.[1].toUpperCase();

/** @param {import("../../sdk/index.js").FileUpload} piece */
const progressText = ({ sent, attachment }) => t("attachments.uploadProgress", { sent: formatSize(sent), total: formatSize(attachment.size ?? 0) });

/** The small picture of a file. What is still being uploaded has no address at the service yet. */
export function usePreview(store, conv, file, piece, path = previewPath(conv, file)) {
  const source = useSource(store, piece && piece.state !== "done" && !store.copyOf(path) ? null : path, conv, file);
  // The selected photo stands in until its thumbnail exists.
  const selected = !source.url && piece?.state === "preparing" && file.width && !file.duration_ms && piece.source;
  const local = useMemo(() => (selected instanceof Blob ? URL.createObjectURL(selected) : null), [selected]);
  useEffect(() => () => local && URL.revokeObjectURL(local), [local]);
  return { ...source, url: source.url ?? local, local };
}

/** Returns the text in the corner of a picture. */
function badgeOf(file, piece) {
  if (kindOf(file) !== "video") return file.type === "image/gif" && t("attachments.gif");
  if (piece?.state === "sending") return progressText(piece);
  return file.duration_ms && formatDuration(file.duration_ms);
}

/** A picture in a box of its own shape, so that nothing moves when it comes. With `thumbnail`, it is never animated. */
export function Picture({ store, conv, file, piece, style, thumbnail, label = mediaLabel(file), onOpen }) {
  const [there, setThere] = useState(false);
  const small = previewPath(conv, file);
  const path = thumbnail || piece || (file.type !== "image/gif" && store.copyOf(small)) ? small : inlinePath(conv, file);
  const source = usePreview(store, conv, file, piece, path);
  const film = kindOf(file) === "video";
  const { alt } = file;
  const described = alt && (film ? t("attachments.videoWithAltText", { alt }) : t("attachments.photoWithAltText", { alt }));
  const open = !piece && html`<button class="press" aria-label=${described || label} title=${alt} onClick=${onOpen}>
    ${film && html`<span class="play"><${FileIcon} name="play" /></span>`}</button>`;
  if (source.lost) {
    const exists = ["unreadable", "oversized"].includes(source.lost); // so it can be saved in the viewer
    return html`<div class="picture lost" style=${style}><p><${FileIcon} name="picture" />${unavailableText(source.lost)}</p>${exists && open}</div>`;
  }
  const badge = badgeOf(file, piece);
  const { width, height } = dimensionsOf(file);
  return html`<div class=${height > 2 * width ? "picture long-image" : "picture"} style=${style}>
    ${!there && file.blur && html`<${Blur} hash=${file.blur} />`}
    <${SafeImage} source=${source} max=${source.local ? pixelsMax : undefined} loading=${!piece && "lazy"} onShown=${() => setThere(true)} />
    ${!path && !source.url && html`<div class="placeholder">${!film && html`<${FileIcon} name="picture" />`}
      <p><${Name} name=${file.name} /><small>${formatSize(file.size ?? 0)}</small></p></div>`}
    ${open}
    ${!!badge && html`<span class="shade length num">${badge}</span>`}
    ${piece && html`<${ProgressRing} piece=${piece} />`}</div>`;
}

function styleOf(file) {
  const { width, aspectRatio } = boxOf(file, side);
  return { width: `${width}px`, aspectRatio: aspectRatio.toFixed(2) };
}

function album(files, picture) {
  const { height, boxes } = mosaic(files.map(dimensionsOf).map((size) => size.width / size.height));
  const place = (box) => Object.fromEntries(["insetInlineStart", "top", "width", "height"].map((name, i) => [name, `${(box[i] * 100).toFixed(2)}%`]));
  return html`<div class="album" role="group" aria-label=${describeFiles(files)} style=${{ aspectRatio: (1 / height).toFixed(2) }}>
    ${files.map((file, i) => picture(file, place(boxes[i]), mediaLabel(file, i + 1, files.length)))}</div>`;
}

/** A file without a picture. A press saves it. */
function FileRow({ store, conv, file, piece, more }) {
  const [lost, setLost] = useState(null);
  const size = piece?.state === "sending" ? progressText(piece) : formatSize(file.size ?? 0);
  const inner = html`<span class="sheet" aria-hidden="true"><${FileIcon} name="download" /><b translate="no">${extensionOf(file.name)}</b></span>
    <span class="grow"><${Name} name=${file.name} /><small class="soft" role=${lost && "alert"}>${lost ? unavailableText(lost) : [size, more]}</small></span>`;
  if (piece) return html`<div class="paper"><${ProgressRing} piece=${piece} />${inner}</div>`;
  const save = (event) => {
    event.preventDefault();
    setLost(null);
    store.save(conv, file).catch((error) => setLost(error.code));
  };
  // A link would tell the service the name, and save bytes that nobody can open.
  if (isPrivate(conv)) return html`<button class=${lost ? "paper lost" : "paper"} onClick=${save}>${inner}</button>`;
  const href = `${filePath(conv, file.file)}?name=${encodeURIComponent(file.name)}`;
  return html`<a class=${lost ? "paper lost" : "paper"} href=${href} download=${file.name} draggable="false" onClick=${save}>${inner}</a>`;
}

/** A file that is not displayed as a picture. An audio file gets a player below its name. */
export function FileItem(props) {
  const kind = kindOf(props.file);
  if (kind === "voice") return html`<${Voice} ...${props} />`;
  return [html`<${FileRow} ...${props} />`, kind === "audio" && html`<${Voice} ...${props} more=${null} />`];
}

const trouble = (piece) => html`<p class="trouble" role="alert">
  <span><bdi translate="no">${piece.attachment.name}</bdi><br />${uploadErrorText(piece.error)}</span>
  <button class="btn bare s bad" onClick=${() => piece.remove()}>${t("common.remove")}</button></p>`;

export function Media({ store, conv, item, files }) {
  const pieces = item.uploads?.flatMap(({ key }) => store.uploads.get(key) ?? []) ?? [];
  useChanges(item.uploads && store.uploads);
  const props = (file) => ({ key: file.file, store, conv, file, piece: pieces.find(({ attachment }) => attachment.file === file.file) });
  const picture = (file, style, label) =>
    html`<${Picture} ...${props(file)} style=${style} label=${label} onOpen=${() => store.view({ conv, item, file: file.file })} />`;
  const visual = files.filter(isVisual);
  return html`<div class="media">
    ${visual.length === 1 && picture(visual[0], styleOf(visual[0]))}
    ${visual.length > 1 && album(visual, picture)}
    ${files.filter((file) => !isVisual(file)).map((file) => html`<${FileItem} ...${props(file)} />`)}
    ${pieces.filter(({ error }) => error).map(trouble)}
    ${pieces.length > 0 && html`<${LocationQuestion} pieces=${pieces} />`}</div>`;
}
