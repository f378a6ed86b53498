import { type ComponentProps, type ReactElement, type ReactNode, type RefObject } from "react";
export interface OverlayProps {
    className?: string;
    /** Called for Escape and for a click outside. */
    onClose(this: void): void;
    /** The element with `data-autofocus` gets the focus. */
    children?: ReactNode;
}
/** Returns the props of a modal `dialog` element, which returns the focus to its opener when it unmounts. */
export declare function useModal(onClose: () => void): ComponentProps<"dialog"> & {
    ref: RefObject<HTMLDialogElement | null>;
};
/** A modal dialog with a title and a close button. */
export declare function Dialog({ title, className, onClose, children }: OverlayProps & {
    title: string;
}): ReactElement;
