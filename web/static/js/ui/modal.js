import { html, useEffect, useRef } from "./view.js";

// A modal dialog. Esc closes it. A click on the backdrop also closes it, unless the user has typed into it or `firm` is set.
// The focus returns to where it was.
export function Dialog({ label, firm, onClose, children }) {
  const ref = useRef();
  useEffect(() => {
    const before = /** @type {HTMLElement | null} */ (document.activeElement);
    const dialog = ref.current;
    dialog.showModal();
    return () => {
      dialog.remove(); // nothing else takes the focus while it is there
      if (before?.isConnected) before.focus({ preventScroll: true });
    };
  }, []);
  const typed = useRef(firm);
  const onClick = (event) => event.target === ref.current && !typed.current && ref.current.close();
  return html`<dialog ref=${ref} aria-label=${label} onClose=${onClose} onClick=${onClick} onInput=${() => (typed.current = true)}>${children}</dialog>`;
}
