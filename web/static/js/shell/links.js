// What a link brings behind its #, as docs/reference/http-api.md has it: /#ticket=…, #reset=…, #invite=…, #join=CONV/CODE, #refused=….
import { embedded } from "../lib/embedded.js";

const kinds = ["ticket", "refused", "reset", "invite", "join", "verify"];

const partsOf = (hash) => hash.match(/^#(\w+)=([^&]+)(.*)/) ?? [];

// Takes it out of the address, so that no copy of the address gives it away. The tab's history keeps an invitation, since a phone
// may load the page again while its user looks for a password.
export function takeLink() {
  // A link that is opened in a tab with this page changes only the part behind the #.
  addEventListener("hashchange", () => kinds.includes(partsOf(location.hash)[1]) && location.reload());
  const [hash, kind, value, params] = partsOf(location.hash || (history.state?.link ?? ""));
  if (!kinds.includes(kind)) return null;
  history.replaceState(kind === "ticket" || kind === "refused" ? null : { link: hash }, "", location.pathname);
  try {
    return { kind, params, value: kind === "join" ? value : decodeURIComponent(value) };
  } catch {
    return null; // a broken escape
  }
}

// The address of a conversation, or of a message or panel in it.
export const addressOf = (conv, ...rest) => ["/c", encodeURIComponent(conv), ...rest].join("/");

/** Shows an address of this site. @param {string} address */
export function navigate(address) {
  history[address === location.pathname + location.hash ? "replaceState" : "pushState"](null, "", address);
  dispatchEvent(new Event("popstate"));
}

/** Follows a plain click on a link to a conversation of this site in this tab. @param {MouseEvent} event */
export function openHere(event) {
  const { origin, pathname } = /** @type {HTMLAnchorElement} */ (event.currentTarget);
  if (embedded || origin !== location.origin || !pathname.startsWith("/c/") || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  navigate(pathname);
}
