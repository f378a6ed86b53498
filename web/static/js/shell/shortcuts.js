// The keyboard shortcuts that work everywhere in the page.
import { isUnread } from "../list/sections.js";
import { fields, letterOf, usesPointer } from "./keyboard.js";
import { addressOf } from "./links.js";

/**
 * @typedef {object} Props
 * @property {import("../state/model.js").Model} model
 * @property {import("../state/room.js").Room} room the open conversation, if any
 * @property {{panel?: string}} place
 * @property {(path: string) => void} go
 * @property {() => void} closePanel
 * @property {(dialog: string) => void} tell
 */

// The previous query may still be there. It is selected, so that typing replaces it.
function focusSearch() {
  const box = /** @type {HTMLInputElement} */ (document.querySelector(".list .seek input"));
  box?.focus();
  box?.select();
}

/**
 * Returns the conversation below or above the open one on the screen. The search for an unread one wraps around, and ends with those that
 * a collapsed section hides.
 * @param {Props["model"]} model @param {Props["room"]} open @param {number} step 1 or -1 @param {boolean} unread
 */
function adjacent(model, open, step, unread) {
  const rooms = step > 0 ? model.rows : [...model.rows].reverse();
  const ahead = rooms.slice(rooms.indexOf(open) + 1);
  if (!unread) return ahead[0];
  return [...ahead, ...rooms, ...model.list().filter(({ row }) => !row.archived)].find((room) => room !== open && isUnread(model, room));
}

/** Returns the item below or above the one that is open beside its page, or false if none is. @param {number} step 1 or -1 */
function adjacentItem(step) {
  const items = [...document.querySelectorAll(".split [data-item]")];
  return items.length > 0 && items[items.findIndex((item) => item.querySelector("[aria-current]")) + step];
}

/** Returns a function that removes the listener. @param {Props} props */
export function listenForShortcuts({ model, room, place, go, closePanel, tell }) {
  const escape = () => {
    if (place.panel && room) closePanel();
    if (place.panel && !usesPointer()) return; // ui/focus-keeper.js returns to what opened the panel
    document.querySelector(".composer")?.querySelector("textarea")?.focus();
  };
  const shortcut = ({ key, altKey, shiftKey, target }, command) => {
    if (command === "k") return focusSearch;
    // Pressed again it is the browser's own search, which sees only what is in the page.
    if (command === "f" && room && !target.closest?.(".find")) return () => go(addressOf(room.id, "search"));
    if (command === "g" && room) return () => tell("date");
    const step = altKey && { ArrowDown: 1, ArrowUp: -1 }[key];
    if (!step) return null;
    const item = !shiftKey && adjacentItem(step);
    if (item !== false) return () => item?.querySelector("button")?.click();
    const next = adjacent(model, room, step, shiftKey);
    return () => next && go(addressOf(next.id));
  };
  const onKeyDown = (event) => {
    const { key, target } = event;
    if (event.defaultPrevented || document.querySelector("dialog[open]")) return;
    if (key === "Escape" && event.shiftKey) {
      event.preventDefault();
      return event.repeat || tell("readAll");
    }
    if (key === "Escape" && target.closest?.(".app")) return escape();
    const command = (event.ctrlKey || event.metaKey) && !event.altKey && letterOf(event); // Windows reports AltGr as Ctrl Alt
    let act = shortcut(event, !event.shiftKey && command);
    if (!target.closest?.(`${fields}, .menu`)) {
      const box = target.closest?.(".side")?.querySelector(".box textarea") ?? document.querySelector(".split .side textarea") ??
        document.querySelector(".box textarea");
      if (/^[?؟]$/.test(key) && !(usesPointer() && box)) act = () => tell("keys");
      else if (command ? command === "v" : /^(\S|Dead|Process)$/u.test(key)) box?.focus(); // the browser then types it there
    }
    if (!act) return;
    event.preventDefault();
    act();
  };
  addEventListener("keydown", onKeyDown);
  return () => removeEventListener("keydown", onKeyDown);
}
