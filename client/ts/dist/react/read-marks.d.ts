import { type RefObject } from "react";
/**
 * Marks messages as read when their end is on the screen in a visible page. `list` has an element with `data-end` at the end of each
 * message. `rows` must change whenever those do, and is undefined while there are none.
 */
export declare function useReadMarks(list: RefObject<HTMLElement | null>, conv: string, root: number, rows: unknown): void;
