"use client";
import { memo, useState, type MouseEvent, type ReactElement } from "react";
import { emojiLabel, onPickerKey, type EmojiSection } from "../emoji/sections.js";
import { Popover } from "./popover.js";
import { Emoji } from "./emoji.js";
import { useFormat } from "./settings.js";
import { useEmojiSearch } from "./use-emoji-search.js";

/** The props of `ReactionPicker`. */
export interface ReactionPickerProps {
  conv: string;
  anchor: Element;
  onPick(this: void, emoji: string): void;
  onClose(this: void): void;
}

/** All emoji, with a search field. */
export function ReactionPicker({ conv, anchor, onPick, onClose }: ReactionPickerProps): ReactElement {
  const format = useFormat();
  const [query, setQuery] = useState("");
  const { sections, status } = useEmojiSearch(conv, query);
  const notice = ({ loading: "loading", failed: "emojiFailed", ready: sections[0]!.emoji.length ? undefined : "noEmoji" } as const)[status];
  const label = format.text("searchEmoji");
  const pick = ({ target }: MouseEvent) => {
    const sign = (target as Element).closest("button")?.value;
    if (sign) onPick(sign);
  };
  return (
    <Popover anchor={anchor} label={format.text("react")} onClose={onClose}>
      <div className="chatnode-emoji-picker" onKeyDown={(event) => onPickerKey(event.nativeEvent, event.currentTarget)}>
        <input className="chatnode-input" type="search" aria-label={label} placeholder={label} value={query} onChange={(e) => setQuery(e.target.value)} />
        <div key={query} onClick={pick}>
          {sections.map((section, i) => <Section key={section.id ?? ""} conv={conv} first={!i} {...section} />)}
          <p className="chatnode-notice" role="status">{notice && format.text(notice)}</p>
        </div>
      </div>
    </Popover>
  );
}

const Section = /* @__PURE__ */ memo(function Section({ conv, id, emoji, first }: EmojiSection & { conv: string; first: boolean }): ReactElement {
  const format = useFormat();
  return (
    <>
      {id && <h3>{format.text(`emoji.${id}`)}</h3>}
      <div className="chatnode-emoji-grid" translate="no">
        {emoji.map((one, i) => (
          <button key={one.sign} type="button" className="chatnode-reset" value={one.sign} tabIndex={first && !i ? 0 : -1}
            aria-label={emojiLabel(one)} title={emojiLabel(one)}>
            {one.sign[0] === ":" ? <Emoji conv={conv} sign={one.sign} /> : one.sign}
          </button>
        ))}
      </div>
    </>
  );
});
