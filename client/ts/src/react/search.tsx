"use client";
import { useState, type ReactElement, type ReactNode } from "react";
import { isPrivate } from "../message.js";
import { blankSigns } from "../messages/blocks.js";
import type { FeedRow, Hit } from "../protocol.js";
import { useComponents } from "./config.js";
import { ConversationItem } from "./conversation-item.js";
import { Dialog } from "./dialog.js";
import { useAuthor, useConversationTitle } from "./names.js";
import { useFormat } from "./settings.js";
import { useSearch } from "./use-search.js";

/** The props of `Search`. */
export interface SearchProps {
  /** Limits the search to one conversation. An encrypted one is searched on the device. */
  conv?: string;
  /** The conversations that can be found by their titles. */
  rows?: readonly FeedRow[];
  /** Called with the chosen conversation, and with the sequence number if the user chose a message. */
  onSelect(this: void, conv: string, seq?: number): void;
  onClose(this: void): void;
}

export function Search({ conv, rows = [], onSelect, onClose }: SearchProps): ReactElement {
  const { ConversationItem: Item = ConversationItem } = useComponents();
  const format = useFormat();
  const [text, setText] = useState("");
  const { hits, conversations, status, scopeNote, waiting, more } = useSearch(text, conv, rows);
  const label = format.text(conv ? "searchMessages" : "search");
  const choose = (chosen: string, seq?: number) => {
    onClose();
    onSelect(chosen, seq);
  };
  return (
    <Dialog title={label} className="chatnode-finder" onClose={onClose}>
      <input
        type="search" className="chatnode-input" value={text} maxLength={200} placeholder={label} aria-label={label} data-autofocus
        onChange={({ target }) => setText(target.value)}
      />
      {scopeNote && <p className="chatnode-note">{scopeNote}</p>}
      {!conv && rows.some((row) => isPrivate(row.conv)) && <p className="chatnode-note">{format.text("searchOnServer")}</p>}
      <ul className="chatnode-reset">{conversations.map((row) => <li key={row.conv}><Item row={row} selected={false} onSelect={choose} /></li>)}</ul>
      <p className="chatnode-note" role="status">{status}</p>
      <ol className="chatnode-reset" aria-busy={waiting}>
        {hits.map((hit) => (
          <li key={`${hit.conv} ${hit.seq}`}>
            <button type="button" className="chatnode-hit" onClick={() => choose(hit.conv, hit.seq)}>
              <Result hit={hit} row={rows.find((row) => row.conv === hit.conv)} titled={!conv} />
            </button>
          </li>
        ))}
      </ol>
      {more && <button type="button" className="chatnode-link" onClick={more}>{format.text("showMore")}</button>}
    </Dialog>
  );
}

function Result({ hit, row, titled }: { hit: Hit; row: FeedRow | undefined; titled: boolean }): ReactElement {
  const [format, author, title] = [useFormat(), useAuthor(hit.sender), useConversationTitle(hit.conv, row ?? hit)];
  return (
    <>
      <strong><bdi>{author}</bdi>{titled && title !== author && <small> · <bdi>{title}</bdi></small>}</strong>
      <small>{format.recent(hit.original_time ?? hit.time)}</small>
      <span dir="auto">{highlighted(hit)}</span>
    </>
  );
}

/** Returns the excerpt without Markdown signs, and with the matches marked. */
function highlighted({ text, marks = [] }: Hit): ReactNode[] {
  const blanked = blankSigns(text);
  const part = (from = 0, to?: number) => blanked.slice(from, to).replaceAll("\0", "");
  return [...marks.flatMap(({ from, to }, i) => [part(marks[i - 1]?.to, from), <mark key={from}>{part(from, to)}</mark>]), part(marks.at(-1)?.to)];
}
