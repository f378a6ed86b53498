// Keeps a keyboard user's place. When the focused element is removed, browsers move the focus to the top of the page. This module moves it
// to whatever opened the closed menu, dialog or panel, or else to the nearest neighbor. It leaves alone what components focus themselves.

const layers = "dialog, [role=dialog], .menu, .side";
const controls = "a[href], button, input, select, textarea, summary, [tabindex]";

/**
 * An element with the surroundings that it had while it was in the page.
 * @typedef {object} Place
 * @property {HTMLElement} element
 * @property {Element | null} layer
 * @property {{parent: HTMLElement, previous: Element | null, next: Element | null}[]} levels from the element upward
 */

/** @param {HTMLElement} element @returns {Place} */
function placeOf(element) {
  const levels = [];
  for (let node = element; node !== document.body && node.parentElement; node = node.parentElement) {
    levels.push({ parent: node.parentElement, previous: node.previousElementSibling, next: node.nextElementSibling });
  }
  return { element, layer: element.closest(layers), levels };
}

/** Returns whether the element has accepted the focus. @param {any} element */
function focus(element) {
  element?.focus({ preventScroll: true });
  return element === document.activeElement;
}

/** @param {Element | null} part */
const focusWithin = (part) => !!part?.isConnected && [part.querySelector("[autofocus]"), part, ...part.querySelectorAll(controls)].some(focus);

/** @param {HTMLElement} container */
function focusContainer(container) {
  if (container === document.body) return false;
  if (container.hasAttribute("tabindex")) return focus(container);
  container.tabIndex = -1;
  container.addEventListener("blur", () => container.removeAttribute("tabindex"), { once: true });
  return focus(container);
}

/** @param {Place} place */
function focusNeighbor({ element, levels }) {
  const remaining = levels.filter(({ parent }) => parent.isConnected);
  const nearest = remaining[0]?.parent;
  if (!nearest) return false;
  if (focus(nearest.closest(".msg"))) return true;
  if (element.matches("textarea") && focusContainer(nearest)) return true; // the next typed space would press a button
  return remaining.some(({ parent, previous, next }) => {
    const replacement = previous ? previous.nextElementSibling : parent.firstElementChild;
    return [replacement, next, previous, parent].some(focusWithin);
  });
}

/**
 * Watches the page, and returns a function that stops it.
 * @param {{home?: string, onMove?: () => void}} [options] `home` selects what gets the focus after a layer that nothing in the page has opened
 */
export function keepFocus({ home, onMove } = {}) {
  /** @type {WeakMap<Element, Place | null>} */
  const openers = new WeakMap();
  let last = document.activeElement === document.body ? null : placeOf(/** @type {HTMLElement} */ (document.activeElement));
  let pointing = false; // a focus that the user cannot see would make the next key act on something unexpected
  let wasDisabled = false; // a button loses the focus while its request is pending
  let timer;

  if (last?.layer) openers.set(last.layer, null);
  const noteOpener = (layer) => layer && !openers.has(layer) && openers.set(layer, last);
  /** @param {Place} place @returns {boolean} */
  const returnTo = (place) => {
    if (focus(place.element)) return true;
    if (!place.layer || place.layer.isConnected) return focusNeighbor(place);
    const opener = openers.get(place.layer);
    return (opener ? returnTo(opener) : home && focus(document.querySelector(home))) || focusNeighbor(place);
  };
  const restore = () => {
    timer = undefined;
    if (last && !pointing && document.activeElement === document.body && returnTo(last)) onMove?.();
  };
  const changes = new MutationObserver((records) => {
    for (const { addedNodes } of records) for (const node of addedNodes) if (node instanceof Element && node.matches(layers)) noteOpener(node);
    if (!last || pointing) return;
    const disabled = last.element.matches(":disabled");
    if (!last.element.isConnected || (wasDisabled && !disabled)) timer ??= setTimeout(restore); // after the effects of this render
    wasDisabled = disabled;
  });
  const listeners = Object.entries({
    pointerdown: () => (pointing = true),
    keydown: () => (pointing = false),
    focusin({ target }) {
      if (!target.closest) return; // Firefox also focuses the document
      noteOpener(target.closest(layers));
      last = placeOf(target);
    },
  });
  changes.observe(document.body, { childList: true, subtree: true, attributeFilter: ["disabled"] });
  for (const [type, listener] of listeners) addEventListener(type, listener, true);
  return () => {
    clearTimeout(timer);
    changes.disconnect();
    for (const [type, listener] of listeners) removeEventListener(type, listener, true);
  };
}
