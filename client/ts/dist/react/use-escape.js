"use client";
// Escape closes only the innermost thing that is open, and never an application's dialog around the kit.
import { useEffect } from "react";
const imeKeyCode = 229; // Safari ends a composition before the keydown event, so only this code identifies the key that confirmed it
/** Returns whether a key belongs to an input method. */
export const isComposing = (event) => event.isComposing || event.keyCode === imeKeyCode;
const owners = /* @__PURE__ */ new WeakMap();
function take(event, actionOf) {
    const action = event.key === "Escape" && !event.defaultPrevented && !isComposing(event) && actionOf?.(event);
    if (!action)
        return false;
    event.preventDefault();
    event.stopImmediatePropagation();
    action();
    return true;
}
/** Dialog libraries hear Escape before React does, so this listens on the window. In the application's own elements, its handlers come first. */
function takeEarly(event) {
    if (event.key !== "Escape")
        return;
    const path = event.composedPath();
    if (path[0].matches?.('[class*="chatnode-"], .chatnode-text *'))
        path.some((element) => take(event, owners.get(element)));
}
/** Runs the action that `actionOf` returns, if any, for Escape inside an element. Use the result as the element's `onKeyDown`. */
export function useEscape(element, actionOf) {
    useEffect(() => {
        owners.set(element.current, actionOf);
        addEventListener("keydown", takeEarly, true); // the browser adds it only once
    });
    return (event) => void (take(event.nativeEvent, actionOf) && event.stopPropagation());
}
