// What the script tag shows on another site: one conversation of the web client. loader.js creates the frame, and web/embed.go serves it.
import { html, useEffect, useLayoutEffect, useRef, useState } from "../ui/view.js";
import { Attachments } from "../attachments/attachment-list.js";
import { Conversation } from "../conversation/conversation.js";
import { t } from "../i18n/translate.js";
import { clock } from "../lib/format.js";
import { useChanges } from "../lib/observable.js";
import { Skeleton } from "../list/conversation-list.js";
import { placeOf } from "../shell/place.js";
import { IconButton } from "../ui/icon-button.js";
import { lazy, preloadAll } from "../ui/lazy.js";
import { applyColor } from "./color.js";
import { onHost, options, reload, SignedOut, tellHost } from "./host.js";
import { startModel } from "./model.js";
import { Greeting, TicketNotices } from "./ticket.js";

const ThreadPanel = lazy(() => import("../conversation/thread-panel.js"), "ThreadPanel");

const retryLeast = 2000; // ms
const retryMost = 60_000;

const refusal = document.querySelector("meta[name=refusal]")?.getAttribute("content");
const close = () => options.inline || tellHost("close");

const Bar = () => html`<header class="bar brand"><h1 class="grow cut" dir="auto">${options.title || t("embed.title")}</h1>
  ${!options.inline && html`<${IconButton} icon="close" label=${t("embed.close")} onClick=${close} />`}</header>`;

/** @param {{children: unknown}} props */
const Shell = ({ children }) => html`<main class="app inside embedded"><section class="talk"><${Bar} /><div class="stage">${children}</div></section></main>`;

/** Tells the visitor that there is no chat, and the site's developer why. @param {{reason: string, retry?: () => void}} props */
function Unavailable({ reason, retry = reload }) {
  useEffect(() => tellHost("error", { message: reason }), [reason]);
  return html`<${Shell}><div class="void" role="alert"><p>${t("embed.unavailable")}</p>
    ${refusal ? html`<p class="soft" lang="en" dir="ltr">${refusal}</p>`
      : html`<button class="btn" onClick=${retry}>${t("common.retry")}</button>`}</div><//>`;
}

/** @param {{model: import("../state/model.js").Model, room: import("./room.js").EmbeddedRoom, open: boolean, page: string}} props */
function Chat({ model, room, open, page }) {
  const [place, setPlace] = useState({});
  const at = useRef();
  useChanges(model, model.people, model.status, room.rowChanges);
  const unread = room.row.unread + (room.row.threads ?? 0);
  const label = open ? t("embed.close") : [t("embed.open"), unread && t("list.unreadCount", { count: unread })].filter(Boolean).join(", ");
  useEffect(() => tellHost("status", { unread, label }), [unread, label]);
  useEffect(() => {
    model.show(open ? room : null);
    if (!open) setPlace({}); // it opens again at the first unread message
  }, [open]);
  useEffect(() => void (open && model.loaded && model.nodes.all.length > 1 && preloadAll()), [open, model.loaded]); // this node may fail
  useEffect(() => void (model.restored && reload()), [model.restored]);
  const { phase, error } = model.client.state;
  if (phase === "stopped") return html`<${Unavailable} reason=${`the server has rejected the token: ${error?.message}`} />`;
  if (!open) return null; // nothing counts as read
  const go = (/** @type {string} */ address) => setPlace(placeOf(address));
  const shared = { model, room, place, at, go, tell() {} };
  const thread = place.panel === "thread";
  return html`<main class=${thread ? "app inside embedded beside" : "app inside embedded"}>
    <${Conversation} key=${room.turn} ...${shared} Bar=${Bar} Empty=${room.ticket ? Greeting : undefined}>
      ${room.ticket && html`<${TicketNotices} room=${room} page=${page} />`}<//>
    ${thread && html`<${ThreadPanel} key=${place.of} ...${shared} onClose=${() => setPlace({})} />`}
    ${model.files && html`<${Attachments} part="Overlay" ...${shared} />`}</main>`;
}

/** Escape closes the chat, unless a menu, a dialog or a thread takes it. @param {KeyboardEvent} event */
function closeOnEscape(event) {
  if (event.key !== "Escape" || event.isComposing || event.defaultPrevented || document.querySelector("dialog, .menu")) return;
  const thread = /** @type {HTMLElement | null} */ (document.querySelector(".side .bar button"));
  if (thread) thread.click();
  else close();
}

/**
 * Starts the model. After an outage of the site it tries again with a backoff, and after any failure when the chat is opened.
 * @param {boolean} open
 */
function useStart(open) {
  const [{ started, error }, setResult] = useState({});
  const [attempt, setAttempt] = useState(0);
  const retry = () => {
    setResult({});
    setAttempt(attempt + 1);
  };
  useLayoutEffect(() => void (refusal || startModel().then((result) => setResult({ started: result }), (cause) => setResult({ error: cause }))), [attempt]);
  useEffect(() => void (open && error && retry()), [open]);
  useEffect(() => {
    if (!error || error instanceof SignedOut) return;
    const timer = setTimeout(setAttempt, Math.min(retryLeast * 2 ** attempt, retryMost), attempt + 1);
    return () => clearTimeout(timer);
  }, [error]);
  return { started, failure: refusal ?? error?.message, retry };
}

export function Frame() {
  const [open, setOpen] = useState(false);
  const [page, setPage] = useState(options.origin);
  useLayoutEffect(() => {
    document.title = options.title || t("embed.title");
    document.documentElement.style.setProperty("--clock", String(clock(new Date(2000, 0, 1, 12)).length));
    applyColor(options);
    addEventListener("keydown", closeOnEscape);
    onHost("open", (message) => {
      if (message.focus) window.focus(); // a frame loses the focus while it loads
      setOpen(message.open);
      if (message.page) setPage(message.page);
    });
    tellHost("ready");
  }, []);
  const { started, failure, retry } = useStart(open);
  if (failure) return html`<${Unavailable} reason=${failure} retry=${retry} />`;
  return started ? html`<${Chat} ...${started} open=${open} page=${page} />` : html`<${Shell}><${Skeleton} /><//>`;
}
