import type { ReactElement } from "react";
import { type PopoverProps } from "./popover.js";
import { type IconName } from "./icon-button.js";
/** One action of a {@link Menu}. */
export interface MenuItem {
    label: string;
    icon?: IconName;
    danger?: boolean;
    /** Called after the menu's `onClose`. */
    run(): void;
}
/** A popover with actions. It skips the items that are false, and shows its children above the others. */
export declare function Menu({ items, children, ...popover }: PopoverProps & {
    items: (MenuItem | false | undefined)[];
}): ReactElement;
