"use client";
import { useLayoutEffect, type ReactElement } from "react";
import { useModal, type OverlayProps } from "./dialog.js";

const margin = 8; // px between a popover and the edge of the window

/** The props of {@link Popover}. */
export interface PopoverProps extends OverlayProps {
  anchor: Element;
  label: string;
}

/** A small modal panel below its anchor, or above it if there is no room below. */
export function Popover({ anchor, label, className = "", onClose, children }: PopoverProps): ReactElement {
  const modal = useModal(onClose);
  useLayoutEffect(() => {
    const panel = modal.ref.current!;
    const place = () => {
      const { left, right, top, bottom } = anchor.getBoundingClientRect();
      const { offsetWidth: width, offsetHeight: height } = panel;
      const within = (start: number, room: number) => `${Math.max(margin, Math.min(start, room - margin))}px`;
      panel.style.left = within(left + right > innerWidth ? right - width : left, innerWidth - width);
      panel.style.top = within(bottom + height + margin > innerHeight ? top - height : bottom, innerHeight - height);
    };
    place();
    const observer = new ResizeObserver(place);
    for (const element of [panel, document.documentElement]) observer.observe(element);
    return () => observer.disconnect();
  }, [anchor, modal.ref]);
  return <dialog {...modal} className={`chatnode chatnode-popover ${className}`} aria-label={label}>{children}</dialog>;
}
