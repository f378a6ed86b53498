import { html, useLayoutEffect, useState } from "../ui/view.js";

const oneLineMax = 40; // pixels

/**
 * Moves the composer's buttons below the text, which then has the whole width: `always`, or from the text's second line until it is sent.
 * @param {{box: {current: HTMLTextAreaElement}, empty: boolean, always?: boolean}} props
 */
export function Stacking({ box, empty, always }) {
  const [wrapped, setWrapped] = useState(false);
  const stacked = always || (wrapped && !empty);
  useLayoutEffect(() => {
    if (empty) return setWrapped(false);
    // A change of size inside the observer's callback would be reported as an error.
    const sizes = new ResizeObserver(([{ contentRect }]) => contentRect.height > oneLineMax && requestAnimationFrame(() => setWrapped(true)));
    sizes.observe(box.current);
    return () => sizes.disconnect();
  }, [empty]);
  useLayoutEffect(() => void box.current.parentElement?.toggleAttribute("data-stacked", !!stacked), [stacked]);
  return stacked && html`<span class="grow"></span>`;
}
