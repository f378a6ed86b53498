"use client";
// Dialogs and popovers use the browser's top layer, so no ancestor can clip them. They are open while they are mounted.
import { useLayoutEffect, useRef, type ComponentProps, type ReactElement, type ReactNode, type RefObject, type SyntheticEvent } from "react";
import { IconButton } from "./icon-button.js";
import { useFormat } from "./settings.js";
import { useEscape } from "./use-escape.js";

export interface OverlayProps {
  className?: string;
  /** Called for Escape and for a click outside. */
  onClose(this: void): void;
  /** The element with `data-autofocus` gets the focus. */
  children?: ReactNode;
}

/** Returns the props of a modal `dialog` element, which returns the focus to its opener when it unmounts. */
export function useModal(onClose: () => void): ComponentProps<"dialog"> & { ref: RefObject<HTMLDialogElement | null> } {
  const ref = useRef<HTMLDialogElement>(null);
  const pressedOutside = useRef(false); // selecting text can end with a click outside
  useLayoutEffect(() => {
    const dialog = ref.current!;
    dialog.showModal();
    dialog.querySelector<HTMLElement>("[data-autofocus]")?.focus({ preventScroll: true });
    return () => dialog.close();
  }, []);
  const close = (event: SyntheticEvent) => {
    event.preventDefault();
    event.stopPropagation();
    onClose();
  };
  return {
    ref,
    onCancel: (event) => event.target === ref.current && close(event),
    onKeyDown: useEscape(ref, () => onClose),
    onPointerDown({ clientX: x, clientY: y, currentTarget }) {
      const { left, right, top, bottom } = currentTarget.getBoundingClientRect();
      pressedOutside.current = x < left || x > right || y < top || y > bottom;
    },
    onClick: (event) => pressedOutside.current && event.target === ref.current && close(event),
  };
}

/** A modal dialog with a title and a close button. */
export function Dialog({ title, className = "", onClose, children }: OverlayProps & { title: string }): ReactElement {
  const format = useFormat();
  return (
    <dialog {...useModal(onClose)} className={`chatnode chatnode-dialog ${className}`} dir={format.dir} aria-label={title}>
      <div className="chatnode-header">
        <h2 className="chatnode-reset"><span dir="auto">{title}</span></h2>
        <IconButton icon="close" label={format.text("close")} onClick={onClose} />
      </div>
      <div className="chatnode-dialog-body">{children}</div>
    </dialog>
  );
}
