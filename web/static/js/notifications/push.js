// The part of notifications that every page needs. The rest is loaded for those who have allowed them.
import { BrowserStorage } from "../../sdk/index.js";
import { catalog } from "../i18n/translate.js";

const idleAfter = 20_000; // ms after which a page that nobody sees is as good as closed

let notifier;
let open;

/** @param {import("../state/model.js").Model} model @returns {Promise<import("./notifier.js").Notifier>} */
export async function notifierOf(model) {
  const { Notifier } = await import("./notifier.js");
  if (!open) throw new Error("signed out");
  return (notifier ??= new Notifier(model, open));
}

/** @param {import("../state/model.js").Model} model */
export function notifyIfAllowed(model) {
  if (globalThis.Notification?.permission === "granted") notifierOf(model).catch(() => {});
}

/**
 * Notifies the user, and tells the service when nobody looks at the page. Returns the function that ends it.
 * @param {import("../state/model.js").Model} model @param {(path: string) => void} go
 */
export function followPush(model, go) {
  let timer;
  const look = (event) => {
    notifyIfAllowed(model); // each time: it may have been allowed in another tab, or have failed to load
    clearTimeout(timer);
    if (document.visibilityState !== "visible") timer = setTimeout(() => model.client.setPresence("idle"), idleAfter);
    else if (event) model.client.setPresence("online");
  };
  const clicked = ({ data }) => data?.open && go(data.open);
  open = go;
  new BrowserStorage().set("language", catalog.language).catch(() => {}); // for deviceLanguage in shared.js
  look();
  document.addEventListener("visibilitychange", look);
  workers()?.addEventListener("message", clicked);
  return () => {
    clearTimeout(timer);
    document.removeEventListener("visibilitychange", look);
    workers()?.removeEventListener("message", clicked);
    notifier?.close();
    notifier = open = undefined;
  };
}

/** @returns {ServiceWorkerContainer | undefined} */
export function workers() {
  try {
    return navigator.serviceWorker;
  } catch {
    return undefined; // the site may store nothing
  }
}
