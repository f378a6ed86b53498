import { html, useEffect, useState } from "./view.js";
import { FormDialog } from "./dialog.js";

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
    document.head.append(link);
  });
  return styles;
}

/** @param {Preload} when */
const preload = (when) => Promise.allSettled(loaders[when].map((load) => load()));

/** Downloads all components now, because the node that served the page may be down by the time they are needed. */
export const preloadAll = () => Promise.all([preload("idle"), preload("cluster")]);

/** Downloads the frequently used components after a short delay or at the first input, so that they also work offline. */
export function preloadWhenIdle() {
  const load = () => navigator.onLine && preload("idle"); // after a failure, the first use retries
  setTimeout(load, idleDelay);
  for (const type of ["pointerdown", "keydown"]) addEventListener(type, load, { once: true });
}

/**
 * Returns a component that imports its module on first use. web/bundle/chunks.go decides which modules are downloaded together.
 * @template {object} Module
 * @param {() => Promise<Module>} importModule
 * @param {keyof Module | null} name the export to render; if null, the property `part` names it
 * @param {Preload} when
 */
export function lazy(importModule, name = null, when = "cluster") {
  /** @type {any} */
  let parts = null;
  const fetchParts = async () => (parts = (await Promise.all([importModule(), fetchStyles(), import("./extra-icons.js")]))[0]);
  loaders[when].push(fetchParts);
  const Part = ({ part = name, ...props }) => {
    const [, draw] = useState(parts);
    const [failure, setFailure] = useState(null);
    const load = () => fetchParts().then(draw);
    useEffect(() => void (parts ? draw(parts) : load().catch(setFailure)), []); // they may have come since it was drawn
    if (parts) return html`<${parts[part]} ...${props} />`;
    if (!failure || !props.onClose) return null; // what the user has not opened does not interrupt them
    if (failure instanceof SyntaxError)
      return html`<${FormDialog} title="This page is older than the server" button="Reload" run=${() => location.reload()}
        onClose=${props.onClose}><p>What you wrote is kept.</p><//>`;
    const again = () => load().catch(() => Promise.reject(new Error("Still no answer.")));
    return html`<${FormDialog} title="This part is not loaded yet" button="Try again" run=${again}
      onClose=${props.onClose}><p>It needs a connection to the server.</p><//>`;
  };
  return Object.assign(Part, { load: fetchParts, loaded: () => parts });
}
