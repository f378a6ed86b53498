"use client";
import type { KeyboardEvent, ReactElement } from "react";
import { Popover, type PopoverProps } from "./popover.js";
import { Icon, type IconName } from "./icon-button.js";

/** One action of a {@link Menu}. */
export interface MenuItem {
  label: string;
  icon?: IconName;
  danger?: boolean;
  /** Called after the menu's `onClose`. */
  run(): void;
}

/** A popover with actions. It skips the items that are false, and shows its children above the others. */
export function Menu({ items, children, ...popover }: PopoverProps & { items: (MenuItem | false | undefined)[] }): ReactElement {
  const choose = (item: MenuItem) => {
    popover.onClose();
    item.run();
  };
  return (
    <Popover {...popover}>
      {children}
      <div className="chatnode-menu" role="menu" aria-label={popover.label} onKeyDown={moveFocus}>
        {items.map((item) => item && (
          <button key={item.label} type="button" className="chatnode-reset" role="menuitem" data-autofocus data-danger={item.danger || undefined}
            onClick={() => choose(item)}>
            {item.icon && <Icon icon={item.icon} />}{item.label}
          </button>
        ))}
      </div>
    </Popover>
  );
}

function moveFocus(event: KeyboardEvent): void {
  const buttons = [...event.currentTarget.querySelectorAll("button")];
  const at = buttons.indexOf(event.target as HTMLButtonElement);
  const next = { ArrowDown: (at + 1) % buttons.length, ArrowUp: at - 1, Home: 0, End: -1 }[event.key];
  if (next === undefined) return;
  event.preventDefault();
  buttons.at(next)?.focus();
}
