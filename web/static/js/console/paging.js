// Lists that the server searches and returns in pages.
import { html, useEffect, useState } from "../ui/view.js";
import { errorText } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";

const typingPause = 150; // ms

export const pageSize = 50;

/**
 * Reads one page of a list at a time. When `search` changes, the list returns to its first page.
 * @param {(cursor: string) => Promise<any>} read gets "" for the first page; its result has the next cursor in `next`
 * @param {string} search everything that selects the list's rows
 */
export function usePages(read, search) {
  const [position, setPosition] = useState({ search, cursors: [""] });
  const [result, setResult] = useState({});
  const [reloads, setReloads] = useState(0);
  const cursors = position.search === search ? position.cursors : [""];
  const cursor = cursors.at(-1);
  useEffect(() => {
    let current = true; // a slow response must not replace a later one
    const show = (next) => current && setResult({ ...next, search, cursor });
    const load = () => read(cursor).then((page) => show({ page }), (failure) => show({ error: errorText(failure) }));
    const timer = setTimeout(load, result.search === undefined || result.search === search ? 0 : typingPause);
    if (position.search !== search) setPosition({ search, cursors });
    return () => {
      current = false;
      clearTimeout(timer);
    };
  }, [search, cursor, reloads]);
  const settled = result.search === search && result.cursor === cursor;
  const go = (to) => () => settled && setPosition({ search, cursors: to });
  return {
    page: result.page,
    /** @type {string | undefined} */
    error: result.error,
    number: cursors.length,
    previous: cursors.length > 1 ? go(cursors.slice(0, -1)) : null,
    next: result.page?.next ? go([...cursors, result.page.next]) : null,
    reload: () => setReloads((n) => n + 1),
  };
}

/** @param {{pages: Pick<ReturnType<typeof usePages>, "number" | "previous" | "next">}} props */
export const Pager = ({ pages: { number, previous, next } }) =>
  (previous || next) && html`<div class="pager">
    <button type="button" class="btn s" disabled=${!previous} onClick=${previous}>${t("console.previousPage")}</button>
    <span class="soft" role="status">${t("console.page", { number })}</span>
    <button type="button" class="btn s" disabled=${!next} onClick=${next}>${t("console.nextPage")}</button></div>`;

/** Returns a path with the parameters that have a value. @param {string} path @param {Record<string, string | number>} params */
export const withQuery = (path, params) =>
  `${path}?${new URLSearchParams(Object.entries(params).flatMap(([name, value]) => (value === "" ? [] : [[name, String(value)]])))}`;
