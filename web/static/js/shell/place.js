// What the address shows, and the ways to change it.
import { useLayoutEffect, useRef, useState } from "../ui/view.js";
import { useMedia } from "../ui/use-media.js";
import { addressOf } from "./links.js";

/**
 * What the browser's history remembers about a conversation that was opened from a page, such as the search results.
 * @typedef {object} Origin
 * @property {string} [from] the address of the page
 * @property {string} [item] the chosen item of the page, if the page can stay beside it
 * @property {boolean} [first] the user has not moved on within the conversation
 */

export const phone = matchMedia("(max-width: 759px)"); // shows one pane at a time
const wide = matchMedia("(min-width: 1000px)"); // has room for a page beside a conversation

// /c/ID, /c/ID/1188 (a message), /c/ID/info (a panel), /c/ID/thread/1188, /c/ID/search, /#search?q=tea, /#unread, /#settings/devices
/** @param {string} address @returns {Record<string, any>} */
export function placeOf(address) {
  const { pathname, hash } = new URL(address, location.origin);
  const [, settings, page] = hash.match(/^#(settings)(?:\/(\w+))?(?:\?.*)?$/) ?? [];
  if (settings) return { settings: true, page };
  const [, view, params] = hash.match(/^#(mentions|search|threads|unread)(?:\?(.*))?$/) ?? [];
  if (view) return { view, params };
  const [, c, id, rest, of] = pathname.split("/");
  if (c !== "c" || !id) return {};
  const seq = /^\d{1,15}$/.test(rest) ? Number(rest) : undefined;
  try {
    if (rest === "search") return { view: rest, within: decodeURIComponent(id) };
    return { conv: decodeURIComponent(id), seq, panel: seq ? undefined : rest, of: Number(of) || 0 };
  } catch {
    return {}; // a broken escape
  }
}

export const here = () => location.pathname + location.hash;

/** Tells pages apart, whatever has been typed into them. @param {Record<string, any> | null} place */
export const identityOf = (place) => [place?.view, place?.within, place?.params === "encrypted"].join();

/** @returns {Origin} */
export const origin = () => history.state ?? {};

/** Returns the current place, and the page to show, which may be beside a conversation. */
export function usePlace() {
  const [place, setPlace] = useState(() => placeOf(here()));
  const isWide = useMedia(wide);
  const page = useRef(null);
  /** The origin lasts while the user stays in the conversation. @param {string} next @param {Origin} [given] */
  const go = (next, given) => {
    const before = origin();
    const stays = next === here();
    const state = given ?? (placeOf(next).conv === placeOf(here()).conv ? { from: before.from, item: before.item, first: stays && before.first } : {});
    // The next item takes the place of the previous one, so that Back leads to the page.
    history[stays || (state.first && before.first) ? "replaceState" : "pushState"](state, "", next);
    setPlace(placeOf(next)); // a new one, so that the same message is shown again
  };
  const moved = () => setPlace({ ...placeOf(here()), returned: true });
  const back = () => {
    go(origin().from || "/", {});
    moved();
  };
  /** Like `go`, but adds nothing to the browser's history. @param {string} next */
  const replace = (next) => {
    history.replaceState({}, "", next);
    setPlace(placeOf(next));
  };
  const closePanel = () => (origin().first ? back() : go(addressOf(place.conv)));
  useLayoutEffect(() => {
    addEventListener("popstate", moved);
    return () => removeEventListener("popstate", moved);
  }, []);

  const { from, item } = origin();
  const beside = isWide && place.conv && from && item ? placeOf(from) : null;
  if (place.view || !beside) page.current = place.view ? place : null;
  else if (identityOf(page.current) !== identityOf(beside)) page.current = beside; // otherwise it keeps its state
  return { place, page: page.current, go, replace, back, closePanel };
}
