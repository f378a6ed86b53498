// The small parts that bubbles, the tray, the viewer and the gallery share.
import { html, useLayoutEffect, useRef, useState } from "../ui/view.js";
import { kindOf } from "../../sdk/media/kinds.js";
import { inlinePixelsMax } from "../../sdk/media/paths.js";
import { paintBlur } from "../../sdk/media/thumbhash.js";
import { printable } from "../../sdk/names.js";
import { errorText } from "../i18n/error-text.js";
import { locale, t } from "../i18n/translate.js";
import { formatSize } from "../lib/file-size.js";
import { Icon } from "../ui/icons.js";

// Icons that the first load does without, drawn like those of icons.js.
const paths = {
  picture: "M3.5 4.5h13v11h-13zM3.5 13.5 7.5 9l3.5 4 2-2 3.5 3.5M13 7.5h.01",
  camera: "M3 6.5h3.5L8 4.5h4l1.5 2H17v9H3zM10 13.3a2.6 2.6 0 1 0 0-5.2 2.6 2.6 0 0 0 0 5.2z",
  play: "M7 4.5 15.5 10 7 15.5z",
  pause: "M7 5v10M13 5v10",
  mic: "M10 12a2.5 2.5 0 0 0 2.5-2.5v-4a2.5 2.5 0 0 0-5 0v4A2.5 2.5 0 0 0 10 12zM5 9.5a5 5 0 0 0 10 0M10 14.5V17",
  download: "M10 3.5V13M6 9l4 4 4-4M4 16.5h12",
  minus: "M4 10h12",
  right: "M8 4l6 6-6 6",
};
export const icon = (name) => paths[name] ?? name;
export const FileIcon = ({ name, ...rest }) => html`<${Icon} name=${icon(name)} ...${rest} />`;

/**
 * An image from `useSource` that stays hidden, and therefore undecoded, until its header has shown that it has at most `max` pixels.
 * The dimensions in an attachment prove nothing, because the sender declares them. `onShown` is called once the image can be painted.
 * @param {{source: {url: string | null, onError: () => void, onOversized: () => void}, max?: number, onShown?: (image: HTMLImageElement) => void}} props
 */
export function SafeImage({ source: { url, onError, onOversized }, max = inlinePixelsMax, onShown, ...attributes }) {
  const [checked, setChecked] = useState(null);
  const onLoad = async ({ target }) => {
    if (target.naturalWidth * target.naturalHeight > max) return onOversized();
    await target.decode().catch(() => {}); // only prevents a blank frame
    setChecked(url);
    onShown?.(target);
  };
  const state = checked === url ? "checked" : "unchecked";
  return url && html`<img key=${url} class=${state} alt="" draggable="false" ...${attributes} src=${url} onLoad=${onLoad} onError=${onError} />`;
}

/** What shows of a picture until it is there. */
export function Blur({ hash }) {
  const canvas = useRef();
  useLayoutEffect(() => paintBlur(canvas.current, hash), [hash]);
  return html`<canvas class="blur" ref=${canvas} aria-hidden="true"></canvas>`;
}

/** A name is cut in its middle, so that its end still says what it is. */
export function Name({ name }) {
  const letters = [...printable(name)]; // bidirectional controls could make "gpj.exe" read as "exe.jpg"
  const end = Math.max(0, letters.length - 9);
  return html`<span class="ends" title=${letters.join("")} dir="auto" translate="no">
    <span class="cut">${letters.slice(0, end).join("")}</span><span>${letters.slice(end).join("")}</span></span>`;
}

/** Opens the system's chooser. It has to be called within a press. @param {object} options attributes of the input @param {(files: File[]) => void} take */
export function choose(options, take) {
  document.querySelector("input.chooser")?.remove();
  const input = Object.assign(document.createElement("input"), { type: "file", hidden: true, className: "chooser" });
  for (const [name, value] of Object.entries(options)) input.setAttribute(name, value);
  input.onchange = () => {
    take([...(input.files ?? [])]);
    input.remove();
  };
  (document.querySelector("dialog[open]") ?? document.body).append(input); // Safari tells a detached input nothing
  input.click();
}

/**
 * Returns the accessible name of a photo or video, with its position among `total` others if that is known.
 * @param {import("../../sdk/index.js").Attachment} file @param {number} [position] from 1 @param {number} [total]
 */
export function mediaLabel(file, position, total) {
  const video = kindOf(file) === "video";
  if (total) return video ? t("attachments.videoOfTotal", { position, total }) : t("attachments.photoOfTotal", { position, total });
  if (position) return video ? t("attachments.videoNumber", { position }) : t("attachments.photoNumber", { position });
  return video ? t("attachments.video") : t("push.photo");
}

/** Shows the progress of an upload. A click cancels or retries it. @param {{piece: import("../../sdk/index.js").FileUpload}} props */
export function ProgressRing({ piece }) {
  const { state, progress, attachment } = piece;
  const percent = Math.floor(100 * progress);
  const values = { name: attachment.name, percent: (percent / 100).toLocaleString(locale, { style: "percent" }) };
  const cancel = () => piece.remove();
  const [sign, text, onClick] = {
    failed: ["retry", t("attachments.retryUpload", values), () => piece.start()],
    missing: ["clip", t("attachments.selectAgain", values), () => choose({}, ([file]) => file && piece.supply(file))],
    refused: ["close", t("attachments.remove", values), cancel],
    waiting: ["pause", t("attachments.cancelPausedUpload", values), cancel],
  }[state] ?? ["close", t("attachments.cancelUpload", values), cancel];
  const stopped = !!piece.error;
  return html`<button type="button" class=${stopped ? "ring stopped" : "ring"} aria-label=${text} title=${text} onClick=${onClick}>
    <svg viewBox="0 0 44 44" aria-hidden="true"><circle cx="22" cy="22" r="19" />
      ${!stopped && html`<circle cx="22" cy="22" r="19" pathLength="100" stroke-dasharray="${percent} 100" />`}</svg><${FileIcon} name=${sign} /></button>`;
}

// By reason, or by code for errors without one.
const uploadErrors = {
  disk_full: t("attachments.storageFull"),
  forbidden: t("attachments.uploadForbidden"),
  not_found: t("messages.notMember"),
  file_different: t("attachments.differentFile"),
  file_location: t("attachments.locationRemains"),
  file_missing: t("attachments.selectToResume"),
  file_unreadable: t("attachments.unreadableUpload"),
};

/** Explains why an upload has stopped. @param {import("../../sdk/index.js").ChatError} error */
export function uploadErrorText(error) {
  if (error.reason === "file_too_large") return t("attachments.tooLarge", { size: formatSize(error.args?.limit ?? 0) });
  return uploadErrors[error.reason ?? error.code] ?? errorText(error);
}
