"use client";
import type { ReactElement } from "react";
import type { MessageAction } from "../messages/actions.js";
import { sameReaction } from "../reactions.js";
import type { TimelineMessage } from "../state/snapshot.js";
import { Popover } from "./popover.js";
import { Emoji } from "./emoji.js";
import { Icon } from "./icon-button.js";
import { Menu, type MenuItem } from "./menu.js";
import { useFormat } from "./settings.js";
import { useQuickReactions } from "./use-emoji.js";
import { actionTexts, type Reaction } from "./use-message.js";

const icons = { quote: "reply", thread: "thread", edit: "edit", copy: "copy", report: "flag", delete: "trash" } as const;

/** The props of `MessageMenu`. */
export interface MessageMenuProps {
  conv: string;
  message: TimelineMessage;
  anchor: Element;
  offered: MessageAction[];
  reactions: Reaction[];
  /** The application's own actions, which appear last. */
  extraItems?: MenuItem[];
  /** Runs an action, or opens its dialog or picker. */
  onAction(this: void, action: MessageAction): void;
  /** Toggles a reaction, and closes the menu. */
  onPick(this: void, emoji: string): void;
  onClose(this: void): void;
}

/** The quick reactions and the actions of a message. */
export function MessageMenu({ conv, anchor, offered, reactions, extraItems = [], onAction, onPick, onClose }: MessageMenuProps): ReactElement {
  const format = useFormat();
  const signs = useQuickReactions(conv);
  const isOwn = (sign: string) => reactions.some(({ text, own }) => own && sameReaction(text, sign));
  const quick = offered.includes("react") && (
    <div className="chatnode-emoji-grid" role="group" aria-label={format.text("react")}>
      {signs.map((emoji) => (
        <button key={emoji} type="button" className="chatnode-reset" aria-label={format.text("reactWith", { emoji })} aria-pressed={isOwn(emoji)}
          onClick={() => onPick(emoji)}>
          <Emoji conv={conv} sign={emoji} />
        </button>
      ))}
      <button className="chatnode-reset" type="button" aria-label={format.text("moreEmoji")} onClick={() => onAction("react")}><Icon icon="attach" /></button>
    </div>
  );
  const items = offered
    .filter((action) => action !== "react")
    .map((action): MenuItem => ({ label: format.text(actionTexts[action]), icon: icons[action], danger: action === "delete", run: () => onAction(action) }))
    .concat(extraItems);
  const popover = { anchor, label: format.text("messageActions"), onClose };
  return items.length ? <Menu {...popover} items={items}>{quick}</Menu> : <Popover {...popover}>{quick}</Popover>;
}
