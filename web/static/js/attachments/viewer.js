// Pictures and films on the whole screen. Two fingers, a double press or the wheel enlarge; a finger
// moves to the next one, or down and out.
import { html, useEffect, useLayoutEffect, useRef, useState } from "../ui/view.js";
import { isVisual, kindOf } from "../../sdk/media/kinds.js";
import { pathOf, previewPath } from "../../sdk/media/paths.js";
import { pixelsMax } from "../../sdk/media/scale.js";
import { writtenAt } from "../../sdk/index.js";
import { catalog, t } from "../i18n/translate.js";
import { since } from "../lib/format.js";
import { textOf } from "../messages/entries.js";
import { inOneLine } from "../messages/markdown.js";
import { addressOf } from "../shell/links.js";
import { Avatar } from "../ui/avatar.js";
import { IconButton } from "../ui/icon-button.js";
import { Blur, icon, mediaLabel, SafeImage } from "./components.js";
import { pointOf, useGestures } from "./gestures.js";
import { unavailableText, usePlayer, useSource } from "./source.js";
import { useFileList } from "./use-file-list.js";
import { playAlone } from "./voice.js";

const whole = { zoom: 1, x: 0, y: 0 };
const zoomMax = 8; // a very long image can be enlarged further, until it fills the screen twice
const zoomOnDoubleClick = 2.5;
const zoomStep = 1.5;
const swipe = 80; // pixels that a finger has to go
const stripReach = 8; // small pictures on each side of the one that is shown

// In a right-to-left layout, the next image is on the left.
const rtl = catalog.dir === "rtl";
const stepRight = rtl ? -1 : 1;

export function Viewer({ store, conv, item, file: first, go, onForward, onClose }) {
  const shelf = useFileList(store.model, conv, item);
  const [shown, setShown] = useState(first);
  const [measured, setMeasured] = useState(null); // the real dimensions, which the sender may have omitted
  const [failure, setFailure] = useState(null);
  const dialog = useRef();
  const items = shelf.items.filter(({ file }) => isVisual(file));
  const at = items.findIndex(({ file }) => file.file === shown);
  const close = () => dialog.current.close();
  const turnTo = (next) => {
    if (!items[next]) return;
    setShown(items[next].file.file);
    setFailure(null);
  };
  const { view, stage, zoom, toggleZoom, handlers } = useZoom(shown, (step) => turnTo(at + step), close);
  useLayoutEffect(() => {
    dialog.current.showModal();
    addEventListener("popstate", onClose); // the back button of a phone
    return () => removeEventListener("popstate", onClose);
  }, []);
  useEffect(() => {
    if (at < 0) return onClose(); // its message was deleted
    if (at < stripReach && !shelf.failed) shelf.load("before");
    if (items.length - at <= stripReach && !shelf.failed) shelf.load("after");
    if (!dialog.current?.contains(document.activeElement)) dialog.current?.querySelector("[autofocus]").focus(); // the button that had it is gone
  }, [shown, shelf.entries]);
  if (at < 0) return null;

  const { entry, file } = items[at];
  const film = kindOf(file) === "video";
  const name = store.model.people.name(entry.sender);
  const total = !shelf.more.before && !shelf.more.after && items.length;
  const label = total ? mediaLabel(file, at + 1, total) : mediaLabel(file);
  const onKeyDown = (event) => {
    const turns = { ArrowLeft: at - stepRight, ArrowRight: at + stepRight, Home: 0, End: items.length - 1 };
    const zooms = { "+": zoomStep, "=": zoomStep, "-": 1 / zoomStep, 0: 0 };
    if (event.target.matches("video") || event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.key in turns) turnTo(turns[event.key]);
    else if (event.key in zooms && !film) zoom(zooms[event.key]);
    else return;
    event.preventDefault();
  };
  const locate = () => {
    close();
    go(addressOf(conv, entry.seq));
  };
  const forward = () => {
    close();
    onForward({ room: store.model.room(conv), item: entry });
  };
  const save = () => store.save(conv, file).catch((error) => setFailure(unavailableText(error.code)));
  const { width, height } = measured?.file === shown ? measured : file.width && file.height ? file : { width: 1280, height: 720 };
  const onMeasured = (size) => setMeasured({ file: shown, ...size });
  const variables = { "--shape": width / height, "--zoom": view.zoom };
  const style = { transform: `translate(${view.x}px, ${view.y}px) scale(${view.zoom})`, maxWidth: `${2 * width}px`, ...variables };
  const caption = failure ?? file.alt ?? (textOf(entry) && inOneLine(entry));
  const thumb = ({ file: other }, i) =>
    Math.abs(i - at) <= stripReach && html`<${Thumb} key=${other.file} store=${store} conv=${conv} file=${other}
      n=${i + 1} current=${i === at} onClick=${() => turnTo(i)} />`;
  return html`<dialog ref=${dialog} class="viewer" aria-label=${label} onClose=${onClose} onKeyDown=${onKeyDown}>
    <div class="top"><${Avatar} id=${entry.sender} name=${name} size="s" />
      <p class="grow"><b class="cut" dir="auto" translate="no">${name}</b><span class="num">${since(writtenAt(entry))}</span></p>
      <span class="num many" role="status">${total && t("attachments.position", { position: at + 1, total })}</span>
      <${IconButton} class="tool wide" icon=${icon("minus")} label=${t("attachments.zoomOut")} hint="−" disabled=${film}
        onClick=${() => zoom(1 / zoomStep)} />
      <${IconButton} class="tool wide" icon="plus" label=${t("attachments.zoomIn")} hint="+" disabled=${film} onClick=${() => zoom(zoomStep)} />
      ${entry.seq && html`<${IconButton} icon="thread" label=${t("attachments.showInChat")} onClick=${locate} />`}
      ${entry.seq && !store.model.embedded && html`<${IconButton} icon="forward" label=${t("attachments.forward")} onClick=${forward} />`}
      <${IconButton} icon=${icon("download")} label=${t("common.download")} onClick=${save} />
      <${IconButton} icon="close" label=${t("common.close")} hint="Esc" autofocus onClick=${close} /></div>
    <div class="scene" ref=${stage} ...${handlers(film)} onDblClick=${(event) => film || toggleZoom(pointOf(event))}>
      <${film ? Film : Photo} key=${shown} store=${store} conv=${conv} file=${file} style=${style} autoplay=${shown === first}
        onMeasured=${onMeasured} /></div>
    ${at > 0 && html`<${IconButton} class="tool turn" icon="back" label=${t("attachments.previous")} hint=${rtl ? "→" : "←"}
      onClick=${() => turnTo(at - 1)} />`}
    ${at < items.length - 1 && html`<${IconButton} class="tool turn next" icon=${icon("right")} flip label=${t("attachments.next")} hint=${rtl ? "←" : "→"}
      onClick=${() => turnTo(at + 1)} />`}
    <div class="foot">${caption && html`<p dir="auto" role=${failure && "alert"}>${caption}</p>`}
      ${items.length > 1 && html`<ul class="strip" aria-label=${t("attachments.thumbnails")}>${items.map(thumb)}</ul>`}</div></dialog>`;
}

/** How the picture is enlarged and moved. One that is not enlarged follows the finger, and turns or closes on release. */
function useZoom(shown, turn, close) {
  const [view, setView] = useState(whole);
  const stage = useRef();
  const reset = () => setView(whole);
  useLayoutEffect(reset, [shown]);
  const inView = (next) => {
    const { offsetWidth, offsetHeight } = stage.current.firstElementChild;
    const limit = (value, size, room) => Math.sign(value) * Math.min(Math.abs(value), Math.max(0, (size * next.zoom - room) / 2));
    return { ...next, x: limit(next.x, offsetWidth, stage.current.clientWidth), y: limit(next.y, offsetHeight, stage.current.clientHeight) };
  };
  /** Returns the zoom at which the image fills the screen in both directions. */
  const fillingZoom = () => {
    const { clientWidth, clientHeight, firstElementChild: image } = stage.current;
    return Math.max(clientWidth / (image.offsetWidth || 1), clientHeight / (image.offsetHeight || 1));
  };
  /** Enlarges around a point, which stays where it is. @param {number} factor @param {import("./gestures.js").Point} [point] */
  const zoom = (factor, point) => {
    const box = stage.current.getBoundingClientRect();
    const [px, py] = point ? [point.x - box.x - box.width / 2, point.y - box.y - box.height / 2] : [0, 0];
    const most = Math.max(zoomMax, 2 * fillingZoom());
    setView((now) => {
      const by = Math.min(most, Math.max(1, now.zoom * factor)) / now.zoom;
      return now.zoom * by < 1.01 && factor < 1 ? whole : inView({ zoom: now.zoom * by, x: px - (px - now.x) * by, y: py - (py - now.y) * by });
    });
  };
  const toggleZoom = (point) => {
    const { offsetWidth, offsetHeight } = stage.current.firstElementChild;
    const isLong = Math.max(offsetWidth, offsetHeight) > 4 * Math.min(offsetWidth, offsetHeight);
    if (view.zoom > 1) reset();
    else zoom(Math.max(zoomOnDoubleClick, isLong ? 0.8 * fillingZoom() : 0), point);
  };
  const drag = (by) =>
    setView((now) => {
      const next = { ...now, x: now.x + by.x, y: now.y + by.y };
      return now.zoom > 1 ? inView(next) : next;
    });
  const end = () => {
    if (view.zoom > 1) return;
    reset();
    if (Math.abs(view.x) > Math.max(swipe, Math.abs(view.y))) turn(-Math.sign(view.x) * stepRight);
    else if (view.y > swipe) close();
  };
  const gestures = useGestures({ drag, zoom, end });
  // A film has controls of its own, so only what lies around it takes a finger.
  const besideFilm = { ...gestures, onWheel: null, onPointerDown: (event) => event.target.closest("video, button") || gestures.onPointerDown(event) };
  const handlers = (film) => (film ? besideFilm : gestures);
  return { view, stage, zoom, toggleZoom, handlers };
}

/** Returns whether a file that cannot be displayed still exists on the server. @param {string} code */
const isDownloadable = (code) => code === "unreadable" || code === "oversized";

/** @param {{code: string}} props */
const Unavailable = ({ code }) =>
  html`<p role="alert"><span>${unavailableText(code)}</span> ${isDownloadable(code) && html`<span>${t("attachments.downloadToView")}</span>`}</p>`;

/** The preview shows until the whole picture has come, and stays if this browser cannot open that. */
function Photo({ store, conv, file, style, onMeasured }) {
  const small = useSource(store, file.preview ? previewPath(conv, file) : null, conv, file);
  const large = useSource(store, pathOf(conv, file), conv, file);
  const [there, setThere] = useState(false);
  if (large.lost && !(isDownloadable(large.lost) && small.url)) return html`<${Unavailable} code=${large.lost} />`;
  const onShown = ({ naturalWidth: width, naturalHeight: height }) => {
    setThere(true);
    onMeasured({ width, height });
  };
  return html`<div class="shown" style=${style}>${!there && file.blur && html`<${Blur} hash=${file.blur} />`}
    ${!there && html`<${SafeImage} source=${small} />`}
    <${SafeImage} source=${large} max=${pixelsMax} alt=${file.alt ?? file.name} onShown=${onShown} /></div>`;
}

/**
 * Browsers report no error if they can decode only one track of a video, and they do not reveal whether the other one exists.
 * @param {HTMLVideoElement & {webkitAudioDecodedByteCount?: number, mozHasAudio?: boolean}} video
 */
function missingTrack({ videoWidth, currentTime, muted, webkitAudioDecodedByteCount: audioBytes, mozHasAudio }) {
  if (!videoWidth) return t("attachments.audioOnly");
  const silent = currentTime > 0.5 && !muted && (audioBytes === 0 || mozHasAudio === false);
  return silent ? t("attachments.noSound") : "";
}

/** Only the film that the user has pressed begins by itself. */
function Film({ store, conv, file, style, autoplay, onMeasured }) {
  const poster = useSource(store, previewPath(conv, file), conv, file);
  const { ref, lost, play, onError } = usePlayer(store, conv, file);
  const [started, setStarted] = useState(autoplay);
  const [missing, setMissing] = useState("");
  useLayoutEffect(() => void (started && play()), [started]);
  if (lost) return html`<${Unavailable} code=${lost} />`;
  const onLoaded = ({ target: { videoWidth: width, videoHeight: height } }) => width && onMeasured({ width, height });
  return html`<div class="shown" style=${style}>${!started && html`<${SafeImage} source=${poster} />`}
    <video ref=${ref} controls=${started} playsinline crossorigin="anonymous" aria-label=${file.alt ?? file.name} onPlay=${playAlone} onError=${onError}
      onLoadedMetadata=${onLoaded} onTimeUpdate=${({ target }) => target.readyState > 1 && setMissing(missingTrack(target))}></video>
    ${!started && html`<${IconButton} class="play" icon=${icon("play")} label=${t("attachments.play")} onClick=${() => setStarted(true)} />`}</div>
    ${missing && html`<p class="missing" role="status">${missing}</p>`}`;
}

function Thumb({ store, conv, file, n, current, onClick }) {
  const source = useSource(store, previewPath(conv, file), conv, file);
  return html`<li><button aria-label=${mediaLabel(file, n)} aria-current=${current || null} onClick=${onClick}>
    <${SafeImage} source=${source} loading="lazy" /></button></li>`;
}
