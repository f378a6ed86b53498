// Keyboard navigation in a timeline. The timeline is one tab stop, the arrow keys move between its messages, and the links and
// buttons of a message are tab stops only while the message has the focus.
import { useLayoutEffect } from "../ui/view.js";

const controls = "a, button:not([data-awaited])"; // a choice that a visitor is asked to make is always a tab stop

/** Makes the controls of a message tab stops when the focus enters it, and reverts that when the focus leaves. */
function updateTabStops({ type, target, relatedTarget }) {
  const row = target.closest("[data-key]");
  if (!row || row.contains(relatedTarget)) return;
  for (const control of row.querySelectorAll(controls)) {
    if (type === "focusin") control.removeAttribute("tabindex");
    else control.tabIndex = -1;
  }
}

/** Moves the focus to the previous or next message. */
function moveFocus(event) {
  const { key, target, currentTarget: scroller } = event;
  const row = target.closest("[data-key]");
  const step = { ArrowUp: -1, ArrowDown: 1 }[key];
  if (!step || event.altKey || (target !== scroller && target !== row)) return;
  const rows = [...scroller.querySelectorAll(':scope > ol > [data-key][tabindex="-1"]')];
  const next = row ? rows[rows.indexOf(row) + step] : rows.at(-1);
  if (!next) return;
  event.preventDefault();
  next.focus({ preventScroll: true });
  next.scrollIntoView({ block: "nearest" });
}

/**
 * @param {object} props
 * @param {{current: any}} props.scroller the timeline's element
 * @param {{current: any}} props.at the timeline's functions for scrolling
 * @param {number} [props.home] the message that the Home key leads to
 * @param {unknown[]} props.content values that change whenever the rendered messages do
 */
export function TimelineKeys({ scroller, at, home, content }) {
  useLayoutEffect(() => {
    for (const control of scroller.current.querySelectorAll(`:scope > ol > :not(:focus-within) :is(${controls}):not([tabindex])`)) control.tabIndex = -1;
  }, content);
  useLayoutEffect(() => {
    const keydown = (event) => {
      if (event.key === "End") at.current.newest();
      else if (event.key === "Home" && home) at.current.go(home, true);
      else return moveFocus(event);
      event.preventDefault();
    };
    const element = scroller.current;
    const listeners = Object.entries({ keydown, focusin: updateTabStops, focusout: updateTabStops });
    for (const [type, listener] of listeners) element.addEventListener(type, listener);
    return () => listeners.forEach(([type, listener]) => element.removeEventListener(type, listener));
  }, [home]);
  return null;
}
