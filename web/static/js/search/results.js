import { html } from "../ui/view.js";
import { writtenAt } from "../../sdk/index.js";
import { blankSigns, weave } from "../../sdk/messages/blocks.js";
import { t } from "../i18n/translate.js";
import { since } from "../lib/format.js";
import { directionOfLine, inOneLine } from "../messages/markdown.js";

// The text of a search result, with what was looked for.
function marked({ text, marks = [] }) {
  const blanked = blankSigns(text);
  const bare = (part) => part.replaceAll("\0", "");
  return weave(blanked, marks, ({ from, to }) => html`<mark>${bare(blanked.slice(from, to))}</mark>`, bare);
}

/** @param {{conv: string, seq: number}} hit */
export const keyOfHit = ({ conv, seq }) => `${conv} ${seq}`;

/**
 * A list of messages, of which a press opens one.
 * @param {Record<string, any>} props with `where`, each names its conversation; `selected` is the key of the one that is open; `Summary`
 * may replace the text
 */
export function SearchResults({ model, entries, where, selected, onPick, onMore, Summary }) {
  const hit = (entry) => html`<li key=${keyOfHit(entry)} data-item=${keyOfHit(entry)}>
    <button aria-current=${keyOfHit(entry) === selected || null} onClick=${() => onPick(entry)}>
    <span class="line"><b class="cut" dir="auto" translate="no">${model.people.name(entry.sender)}</b>
      ${where && html`<span class="soft cut grow" dir="auto">${model.titleOf(entry.type ? { conv: entry.conv } : entry)}</span>`}
      <time class="soft num">${since(entry.original_time ?? writtenAt(entry))}</time></span>
    ${Summary ? html`<${Summary} entry=${entry} />`
      : html`<span dir=${directionOfLine(entry.text ?? "")}>${entry.type ? inOneLine(entry) : marked(entry)}</span>`}</button></li>`;
  return html`<ol class="scroll hits">${entries.map(hit)}
    ${onMore && html`<li key="more"><button class="btn bare" onClick=${onMore}>${t("common.showMore")}</button></li>`}</ol>`;
}
