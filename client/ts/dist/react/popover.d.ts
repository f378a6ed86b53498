import { type ReactElement } from "react";
import { type OverlayProps } from "./dialog.js";
/** The props of {@link Popover}. */
export interface PopoverProps extends OverlayProps {
    anchor: Element;
    label: string;
}
/** A small modal panel below its anchor, or above it if there is no room below. */
export declare function Popover({ anchor, label, className, onClose, children }: PopoverProps): ReactElement;
