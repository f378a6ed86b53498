import { html, useEffect, useLayoutEffect, useRef, useState } from "../ui/view.js";
import { catalog } from "../i18n/translate.js";

const gap = 8; // pixels, to what was pressed and to the edges of the window
const popover = "showPopover" in HTMLElement.prototype && "manual";

/**
 * A small panel beside the element that was pressed. On a phone the styles put it at the lower edge.
 * @param {{label: string, beside: Element | null, onClose: () => void, children: unknown}} props
 */
export function Popover({ label, beside, onClose, children }) {
  const ref = useRef();
  // Measured once, since the element may scroll away. One in a dialog is gone already.
  const [anchor] = useState(() => (beside?.isConnected ? beside.getBoundingClientRect() : new DOMRect(innerWidth / 3, innerHeight / 4)));
  useLayoutEffect(() => {
    const card = ref.current;
    const before = /** @type {HTMLElement | null} */ (document.activeElement);
    const place = () => {
      const { offsetWidth: width, offsetHeight: height } = card;
      const [left, right] = [anchor.left - gap - width, anchor.right + gap];
      const rightmost = innerWidth - width - gap;
      const onRight = catalog.dir === "rtl" ? left < gap : right < rightmost; // after the element in reading order, if it fits
      const x = Math.min(onRight ? right : left, rightmost);
      card.style.setProperty("--x", `${Math.max(gap, x)}px`);
      card.style.setProperty("--y", `${Math.max(gap, Math.min(anchor.top, innerHeight - height - gap))}px`);
    };
    const growing = new ResizeObserver(place);
    card.showPopover?.();
    place();
    growing.observe(card);
    addEventListener("resize", place);
    card.focus({ preventScroll: true });
    return () => {
      growing.disconnect();
      removeEventListener("resize", place);
      const lost = document.activeElement === document.body || card.contains(document.activeElement);
      if (lost && before?.isConnected) before.focus({ preventScroll: true });
    };
  }, []);
  useEffect(() => {
    const outside = ({ target }) => ref.current?.contains(target) || onClose();
    addEventListener("pointerdown", outside, true);
    return () => removeEventListener("pointerdown", outside, true);
  }, []);
  const onKeyDown = (event) => {
    const stops = [...ref.current.querySelectorAll("button:enabled")];
    const at = stops.indexOf(document.activeElement);
    if (event.key === "Escape") onClose();
    else if (event.key === "Tab") stops.at(event.shiftKey ? Math.max(at, 0) - 1 : (at + 1) % stops.length)?.focus();
    else return;
    event.preventDefault();
    event.stopPropagation();
  };
  return html`<div ref=${ref} popover=${popover} class="menu person" role="dialog" aria-label=${label} tabindex="-1" onKeyDown=${onKeyDown}>
    ${children}</div>`;
}
