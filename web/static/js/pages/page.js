// The frame of a page in the main area: its header, its keyboard focus and its scroll position.
import { html, useEffect, useLayoutEffect, useRef } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { IconButton } from "../ui/icon-button.js";
import { Icon } from "../ui/icons.js";
import { memoryOf } from "./memory.js";

/** @import { Model } from "../state/model.js" */
/**
 * @typedef {object} PageProps
 * @property {Model} model
 * @property {{view: string, params?: string, within?: string, returned?: boolean}} place `within` is the conversation from which a search
 *   was started, and `returned` is set after Back or Forward
 * @property {(address: string, origin?: import("../shell/place.js").Origin) => void} go
 * @property {(address: string, item?: string) => void} open like `go`, but Back returns to this page. In a wide window, the page stays
 *   beside what opens, if `item` names its element with `data-item`.
 * @property {string} [selected] the item that is open beside the page
 * @property {(action: string) => void} tell
 */

const stops = ".seek input, .values button, [data-item] > button, .unread-title, .msg"; // of the arrow keys

/** @param {any} scroller @param {string} [key] */
const itemOf = (scroller, key) => (key ? scroller.querySelector(`[data-item="${CSS.escape(key)}"]`) : null);

/**
 * When the user returns from an element with `data-item`, puts it back where it was and focuses it. If it is gone, its successor takes its
 * place.
 * @param {Model} model @param {{current: any}} scroller @param {boolean} [returned]
 */
function useReturnToItem(model, scroller, returned) {
  const memory = memoryOf(model);
  const left = useRef(returned && memory.left?.address === location.href ? memory.left : null);
  const clicked = useRef(null);
  useLayoutEffect(() => {
    const restore = () => {
      const item = left.current?.keys.map((key) => itemOf(scroller.current, key)).find(Boolean);
      if (!item) return;
      scroller.current.scrollTop += item.getBoundingClientRect().top - left.current.top;
      if (scroller.current.parentElement.contains(document.activeElement)) item.querySelector("button").focus({ preventScroll: true });
    };
    const resized = new ResizeObserver(restore); // the content may still be loading
    resized.observe(scroller.current.firstElementChild);
    return () => {
      resized.disconnect();
      memory.left = clicked.current;
    };
  }, []);
  useLayoutEffect(() => {
    const ended = new AbortController();
    const options = { capture: true, passive: true, signal: ended.signal };
    const remember = ({ target }) => {
      const item = target.closest?.("[data-item]");
      const keys = item && [item, item.nextElementSibling ?? item.previousElementSibling].map((element) => element?.dataset.item ?? "");
      clicked.current = item && { address: location.href, keys, top: item.getBoundingClientRect().top };
    };
    for (const type of ["wheel", "pointerdown", "keydown"]) addEventListener(type, () => (left.current = null), options);
    addEventListener("click", remember, options);
    return () => ended.abort();
  }, []);
}

/** @param {any} event @param {() => void} onClose */
function handleKey(event, onClose) {
  const { key, target, currentTarget: page } = event;
  if (event.defaultPrevented || event.altKey || event.shiftKey || target.closest("dialog, select, .menu")) return;
  const step = { ArrowDown: 1, ArrowUp: -1 }[key];
  const all = step ? [...page.querySelectorAll(stops)] : [];
  if (key === "Escape") onClose();
  else if (step && target.matches(`h2, ${stops}`)) all[all.indexOf(target) + step]?.focus();
  else return;
  event.preventDefault();
}

/**
 * `action` is shown in the header, and `form` between the header and the scrolling content.
 * @param {Pick<PageProps, "model" | "place" | "selected"> & {title: string, sub?: string, action?: any, form?: any, onClose: () => void, children: any}} props
 */
export function Page({ model, place, selected, title, sub, action, form, onClose, children }) {
  const heading = useRef();
  const scroller = useRef();
  useLayoutEffect(() => void (selected || heading.current.focus()), [place]);
  useReturnToItem(model, scroller, place.returned);
  const previous = useRef();
  useEffect(() => {
    const item = itemOf(scroller.current, selected ?? previous.current);
    item?.scrollIntoView({ block: "nearest" }); // the page has changed its width
    if (!selected) item?.querySelector("button").focus();
    previous.current = selected;
  }, [selected]);
  return html`<section class="talk main-page" aria-label=${title} onKeyDown=${(event) => handleKey(event, onClose)}>
    <header class="bar"><${IconButton} class="tool back" icon="back" label=${t("common.back")} onClick=${onClose} />
      <div class="grow"><h2 class="cut" ref=${heading} tabindex="-1">${title}</h2>${sub && html`<p class="soft cut" dir="auto">${sub}</p>`}</div>
      ${action}<${IconButton} class="tool shut" icon="close" label=${t("common.close")} hint="Esc" onClick=${onClose} /></header>
    ${form}<div class="scroll" ref=${scroller}><div class="page-content">
      ${model.status.interrupted && html`<p class="note warn" role="status">${t("pages.offline")}</p>`}${children}</div></div></section>`;
}

/** What a page shows instead of items. @param {{icon: string, text: string}} props */
export const EmptyPage = ({ icon, text }) => html`<div class="void"><${Icon} name=${icon} /><p role="status">${text}</p></div>`;

/** Says why items may be missing. @param {{text: string, onRetry?: () => void}} props */
export const Problem = ({ text, onRetry }) =>
  !!text && html`<p class="note warn" role="alert"><span class="grow">${text}</span>
    ${onRetry && html`<button class="btn s" onClick=${onRetry}>${t("common.retry")}</button>`}</p>`;
