import { type KeyboardEvent as ReactKeyboardEvent, type RefObject } from "react";
type ActionOf = (event: KeyboardEvent) => (() => void) | undefined;
/** Returns whether a key belongs to an input method. */
export declare const isComposing: (event: KeyboardEvent) => boolean;
/** Runs the action that `actionOf` returns, if any, for Escape inside an element. Use the result as the element's `onKeyDown`. */
export declare function useEscape(element: RefObject<Element | null>, actionOf: ActionOf): (event: ReactKeyboardEvent) => void;
export {};
