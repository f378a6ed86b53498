// Picking an emoji: the user's favourites in a row, and all of them with a search.
import { html, useEffect, useMemo, useState } from "../ui/view.js";
import { catalog, t } from "../i18n/translate.js";
import { Icon } from "../ui/icons.js";
import { usableEmoji } from "./custom.js";
import { countPick, favorites } from "./favorites.js";
import { EmojiNames, namedCustom } from "./shortcodes.js";

const quickMax = 6;
const sectionMax = 700; // buttons; the search finds the others
const columns = 7; // as in writing.css

/** The categories, by their names in emoji.txt. @type {Record<string, string>} */
const categories = {
  Custom: t("emoji.custom"),
  "Smileys & emotion": t("emoji.smileys"),
  "People & body": t("emoji.people"),
  "Animals & nature": t("emoji.nature"),
  "Food & drink": t("emoji.food"),
  "Travel & places": t("emoji.travel"),
  Activities: t("emoji.activities"),
  Objects: t("emoji.objects"),
  Symbols: t("emoji.symbols"),
  Flags: t("emoji.flags"),
};

/** Returns the accessible name of an emoji's button. @param {"react" | "insert"} verb @param {string} emoji */
const labelOf = (verb, emoji) => (verb === "react" ? t("emoji.reactWith", { emoji }) : t("emoji.insert", { emoji }));

/** @type {EmojiNames | null} */
let names = null;
/** @type {Promise<EmojiNames> | null} */
let loading = null;

/** @param {string} name */
async function loadText(name) {
  const answer = await fetch(new URL(`../../${name}.txt`, import.meta.url)); // from js/lazy, where this part is served
  if (!answer.ok) throw new Error(answer.statusText);
  return answer.text();
}

async function loadNames() {
  // Without the keywords of the user's language, the English ones still work.
  const keywords = catalog.language === "en" ? "" : loadText(`emoji/${catalog.language}`).catch(() => "");
  return (names = new EmojiNames(await loadText("emoji"), await keywords));
}

/** The names of emoji, which are loaded when they are first needed. @param {boolean} needed @returns {[EmojiNames | null, failed: boolean]} */
export function useEmojiNames(needed) {
  const [, draw] = useState(names);
  const [failed, setFailed] = useState(false);
  useEffect(() => {
    if (!needed) return; // another part may have loaded them since this one was drawn, so it asks all the same
    (loading ??= loadNames()).then(draw, () => {
      loading = null; // the next use asks again
      setFailed(true);
    });
  }, [needed]);
  return [names, failed];
}

/** @type {import("./shortcodes.js").Named[]} */
const noEmoji = [];

/** The custom emoji that can be picked here, which are loaded when they are needed. @param {boolean} needed @returns {typeof noEmoji} */
export function useCustomEmoji(needed) {
  const [list, setList] = useState(noEmoji);
  const source = needed && usableEmoji();
  useEffect(() => void (source && source.all().then((all) => setList(all.map(namedCustom)), () => {})), [source]); // the standard ones still work
  return source ? list : noEmoji;
}

/** Returns what shows an emoji, or undefined for a custom one that is unknown or cannot be used here. @param {string} sign */
export const viewOf = (sign) => (sign[0] === ":" ? usableEmoji()?.rangesIn(sign)[0]?.view : sign);

/** The button in the next row above or below, or undefined. @param {HTMLElement[]} buttons @param {number} at @param {number} step */
function acrossRows(buttons, at, step) {
  const section = /** @type {HTMLElement} */ (buttons[at].parentElement);
  const own = [...section.children];
  const place = own.indexOf(buttons[at]);
  const lastRow = (all) => Math.floor((all.length - 1) / columns);
  const row = Math.floor(place / columns) + step;
  if (row >= 0 && row <= lastRow(own)) return own[place + step * columns] ?? own.at(-1);
  const beyond = buttons[step > 0 ? at + own.length - place : at - place - 1];
  const next = [...(beyond?.parentElement?.children ?? [])];
  return next[(step > 0 ? 0 : lastRow(next) * columns) + (place % columns)] ?? next.at(-1);
}

/** Arrows go through the emoji, Enter in the search picks the first one, and letters always search. @param {KeyboardEvent} event */
function onPickerKey(event) {
  const { key, target } = event;
  if (key === "Escape" || key === "Tab") return; // the menu closes
  event.stopPropagation();
  const picker = /** @type {HTMLElement} */ (event.currentTarget);
  const input = /** @type {HTMLInputElement} */ (picker.querySelector("input"));
  const buttons = [...picker.querySelectorAll("button")];
  const at = buttons.indexOf(/** @type {HTMLButtonElement} */ (target));
  if (at >= 0 && /^(\S|Backspace)$/u.test(key)) return input.focus();
  const focus = (element) => (element ?? target).focus();
  const inSearch = { ArrowDown: () => focus(buttons[0]), Enter: () => buttons[0]?.click() };
  const right = catalog.dir === "rtl" ? -1 : 1;
  const inGrid = {
    ArrowLeft: () => focus(buttons[at - right]),
    ArrowRight: () => focus(buttons[at + right]),
    ArrowUp: () => focus(acrossRows(buttons, at, -1) ?? input),
    ArrowDown: () => focus(acrossRows(buttons, at, 1)),
  };
  const act = (at < 0 ? inSearch : inGrid)[key];
  if (!act) return;
  event.preventDefault();
  act();
}

/**
 * @param {EmojiNames | null} all @param {typeof noEmoji} custom @param {string[]} own @param {string} query
 * @returns {[title: string, list: {sign: string, names?: string[]}[]][]}
 */
function sectionsOf(all, custom, own, query) {
  if (query.trim()) return [["", all?.find(query, own, custom).slice(0, sectionMax) ?? []]];
  const known = [...custom.slice(0, sectionMax), ...(all?.all ?? [])];
  const groups = [...new Set(known.map(({ group }) => group))];
  return [
    [t("emoji.frequent"), own.map((sign) => known.find((emoji) => emoji.sign === sign) ?? { sign })],
    ...groups.map((title) => /** @type {[string, typeof known]} */ ([categories[title] ?? title, known.filter(({ group }) => group === title)])),
  ];
}

function Picker({ verb, own, pick }) {
  const [query, setQuery] = useState("");
  const [all, failed] = useEmojiNames(true);
  const custom = useCustomEmoji(true);
  const sections = useMemo(() => sectionsOf(all, custom, own, query), [all, custom, query]);
  const first = sections[0][1][0];
  const button = (emoji) => {
    const name = emoji.names?.[0];
    return html`<button key=${emoji.sign} tabindex=${emoji === first ? 0 : -1}
      aria-label=${labelOf(verb, emoji.label ?? name?.replaceAll("_", " ") ?? emoji.sign)}
      title=${name && `:${name}:`} onClick=${() => pick(emoji.sign)}>${viewOf(emoji.sign)}</button>`;
  };
  const section = ([title, list]) => [title && html`<h2>${title}</h2>`, html`<div class="signs" translate="no">${list.map(button)}</div>`];
  const says = failed ? t("emoji.loadFailed") : all && !first && t("emoji.noResults");
  return html`<div class="picker" onKeyDown=${onPickerKey}>
    <label class="seek"><${Icon} name="search" s />
      <input type="search" placeholder=${t("emoji.search")} aria-label=${t("emoji.search")}
        value=${query} onInput=${(event) => setQuery(event.target.value)} /></label>
    <div class="scroll" key=${query}>${sections.map(section)}<p class="soft" role="status">${says}</p></div></div>`;
}

/**
 * With onMore the favourites, and a button that opens the others; without it all of them.
 * @param {{verb: "react" | "insert", onPick: (sign: string) => void, onMore?: () => void}} props
 */
export function EmojiPicker({ verb, onPick, onMore }) {
  const [own] = useState(() => favorites().filter(viewOf)); // they keep their places while the menu is open
  const pick = (sign) => {
    countPick(sign);
    onPick(sign);
  };
  if (!onMore) return html`<${Picker} verb=${verb} own=${own} pick=${pick} />`;
  const button = (sign) => html`<button role="menuitem" aria-label=${labelOf(verb, sign)} onClick=${() => pick(sign)}>${viewOf(sign)}</button>`;
  return html`<div class="quick">${own.slice(0, quickMax).map(button)}
    <button role="menuitem" aria-label=${t("emoji.more")} onClick=${onMore}>+</button></div>`;
}
