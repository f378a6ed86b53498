import { useRef } from "../ui/view.js";

/**
 * Keeps items in their places while `hold` is set, so that nothing moves while the user works through them. New ones go to the end. With
 * `keep`, those that have disappeared remain too.
 * @template T @param {T[]} items @param {(item: T) => string} keyOf @param {{hold: boolean, keep?: boolean}} options @returns {T[]}
 */
export function useStableOrder(items, keyOf, { hold, keep }) {
  const shown = useRef(new Map());
  const current = new Map(items.map((item) => [keyOf(item), item]));
  const held = hold ? [...shown.current].filter(([key]) => keep || current.has(key)) : [];
  shown.current = new Map([...held, ...current]);
  return [...shown.current.values()];
}
