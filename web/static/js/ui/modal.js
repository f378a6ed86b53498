import { html, useEffect, useLayoutEffect, useRef } from "./view.js";

// A modal dialog. Esc closes it. A click on the backdrop also closes it, unless the user has typed into it or `firm` is set.
// Neither does while it is `locked`. The focus returns to where it was.
export function Dialog({ label, firm, locked, onClose, children }) {
  const ref = useRef();
  useEffect(() => {
    const before = /** @type {HTMLElement | null} */ (document.activeElement);
    const dialog = ref.current;
    dialog.showModal();
    return () => {
      dialog.remove(); // nothing else takes the focus while it is there
      // After Escape, Chromium focuses the previous field without its caret, so the field ignores typing until it is focused again.
      if (before?.matches("input, textarea")) before.blur();
      if (before?.isConnected) before.focus({ preventScroll: true });
    };
  }, []);
  useLayoutEffect(() => {
    // Browsers let a page prevent only the first `cancel` event, and the key goes to the body if the focused control is disabled.
    const hold = (event) => event.key === "Escape" && (event.target.closest?.("dialog") ?? ref.current) === ref.current && event.preventDefault();
    if (locked) addEventListener("keydown", hold, true);
    return () => removeEventListener("keydown", hold, true);
  }, [locked]);
  const typed = useRef(firm);
  const onClick = (event) => event.target === ref.current && !typed.current && !locked && ref.current.close();
  return html`<dialog ref=${ref} aria-label=${label} onClose=${onClose} onClick=${onClick} onInput=${() => (typed.current = true)}
    onCancel=${(event) => locked && event.preventDefault()}>${children}</dialog>`;
}
