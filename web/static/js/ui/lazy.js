import { html, useEffect, useState } from "./view.js";
import { t } from "../i18n/translate.js";
import { Dialog } from "./modal.js";

/**
 * When a module is downloaded before its first use: soon after the page has loaded, only in a cluster of several nodes, or never.
 * @typedef {"idle" | "cluster" | "never"} Preload
 * @typedef {{load: () => Promise<any>, loaded: () => any}} Loader
 */

const idleDelay = 2000; // ms

/** @type {Record<Preload, (() => Promise<unknown>)[]>} */
const loaders = { idle: [], cluster: [() => import("../../sdk/hashing.js"), () => import("../../sdk/dates.js")], never: [] }; // the SDK imports both on demand

/** @type {Promise<unknown> | null} */
let styles = null;

function fetchStyles() {
  styles ??= new Promise((done, fail) => {
    const link = Object.assign(document.createElement("link"), { rel: "stylesheet", href: new URL("../css/lazy.css", import.meta.url) });
    link.onload = done;
    link.onerror = () => {
      link.remove();
      styles = null; // the next use asks again
      fail(new TypeError("the styles did not load"));
    };
    // While a stylesheet is loading, WebKit lays out new elements that follow it only when a script measures something.
    document.body.after(link);
  });
  return styles;
}

/** @type {Promise<unknown> | null} */
let shared = null;

/** Downloads the styles, icons and error messages that lazily loaded components rely on. */
export function loadShared() {
  shared ??= Promise.all([fetchStyles(), import("./extra-icons.js"), import("../i18n/error-messages.js")]).catch((error) => {
    shared = null; // the next use asks again
    throw error;
  });
  return shared;
}

/** @param {Preload} when */
const preload = (when) => Promise.allSettled(loaders[when].map((load) => load()));

/** Downloads all components now, because the node that served the page may be down by the time they are needed. */
export const preloadAll = () => Promise.all([preload("idle"), preload("cluster")]).then(() => preload("cluster")); // they declare more

/** Downloads the frequently used components after a short delay or at the first input, so that they also work offline. */
export function preloadWhenIdle() {
  const load = () => navigator.onLine && preload("idle"); // after a failure, the first use retries
  setTimeout(load, idleDelay);
  for (const type of ["pointerdown", "keydown"]) addEventListener(type, load, { once: true });
}

/**
 * Explains why a component did not load. A chunk of a newer version fails with a SyntaxError if it imports a name that this page lacks.
 * @param {{failure: Error, onRetry: () => void, onClose: () => void}} props
 */
function LoadFailure({ failure, onRetry, onClose }) {
  const [title, text, button, onClick] = failure instanceof SyntaxError
    ? [t("app.updateAvailable"), t("app.reloadToUpdate"), t("common.reload"), () => location.reload()]
    : [t("app.unreachable"), t("app.checkConnection"), t("common.retry"), onRetry];
  return html`<${Dialog} label=${title} onClose=${onClose}><div class="dlg"><h2>${title}</h2><p>${text}</p>
    <div class="row"><button class="btn" onClick=${onClose}>${t("common.cancel")}</button>
      <button class="btn main" onClick=${onClick}>${button}</button></div></div><//>`;
}

/**
 * Returns a component that imports its module on first use, and until then renders its property `fallback`, if any.
 * web/bundle/chunks.go decides which modules are downloaded together.
 * @template {object} Module
 * @param {() => Promise<Module>} importModule
 * @param {keyof Module | null} name the export to render; if null, the property `part` names it
 * @param {Preload} when
 * @param {boolean} standalone whether the module can render without lazy.css, the extra icons and the error messages
 */
export function lazy(importModule, name = null, when = "cluster", standalone = false) {
  /** @type {any} */
  let parts = null;
  const fetchParts = async () => (parts = (await Promise.all([importModule(), standalone || loadShared()]))[0]);
  loaders[when].push(fetchParts);
  const Part = ({ part = name, ...props }) => {
    const [, draw] = useState(parts);
    const [failure, setFailure] = useState(null);
    const load = () => {
      setFailure(null);
      fetchParts().then(draw, setFailure);
    };
    useEffect(() => void (parts ? draw(parts) : load()), []); // they may have come since it was drawn
    if (parts) return html`<${parts[part]} ...${props} />`;
    if (!failure || !props.onClose) return props.fallback; // what the user has not opened does not interrupt them
    return html`<${LoadFailure} failure=${failure} onRetry=${load} onClose=${props.onClose} />`;
  };
  return Object.assign(Part, { load: fetchParts, loaded: () => parts });
}
