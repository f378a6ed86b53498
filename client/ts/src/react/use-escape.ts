"use client";
// Escape closes only the innermost thing that is open, and never an application's dialog around the kit.
import { useEffect, type KeyboardEvent as ReactKeyboardEvent, type RefObject } from "react";

type ActionOf = (event: KeyboardEvent) => (() => void) | undefined;

const imeKeyCode = 229; // Safari ends a composition before the keydown event, so only this code identifies the key that confirmed it

/** Returns whether a key belongs to an input method. */
export const isComposing = (event: KeyboardEvent): boolean => event.isComposing || event.keyCode === imeKeyCode;

const owners = /* @__PURE__ */ new WeakMap<EventTarget, ActionOf>();

function take(event: KeyboardEvent, actionOf: ActionOf | undefined): boolean {
  const action = event.key === "Escape" && !event.defaultPrevented && !isComposing(event) && actionOf?.(event);
  if (!action) return false;
  event.preventDefault();
  event.stopImmediatePropagation();
  action();
  return true;
}

/** Dialog libraries hear Escape before React does, so this listens on the window. In the application's own elements, its handlers come first. */
function takeEarly(event: KeyboardEvent): void {
  if (event.key !== "Escape") return;
  const path = event.composedPath();
  if ((path[0] as Element).matches?.('[class*="chatnode-"], .chatnode-text *')) path.some((element) => take(event, owners.get(element)));
}

/** Runs the action that `actionOf` returns, if any, for Escape inside an element. Use the result as the element's `onKeyDown`. */
export function useEscape(element: RefObject<Element | null>, actionOf: ActionOf): (event: ReactKeyboardEvent) => void {
  useEffect(() => {
    owners.set(element.current!, actionOf);
    addEventListener("keydown", takeEarly, true); // the browser adds it only once
  });
  return (event) => void (take(event.nativeEvent, actionOf) && event.stopPropagation());
}
