// What the tests do in a page of the site. Go evaluates this file, and then calls one of its functions.

/**
 * Waits until a function returns something.
 * @template T
 * @param {() => T | null | undefined | false} find
 * @returns {Promise<T>}
 */
async function until(find) {
  for (;;) {
    const found = find();
    if (found) return found;
    await new Promise(requestAnimationFrame);
  }
}

const reader = {
  /**
   * Types into the search dialog, and returns the URLs of the first three pages that it lists.
   * @param {string} query
   */
  async search(query) {
    if (!document.querySelector("dialog[open]")) /** @type {HTMLElement} */ (document.querySelector("pagefind-modal-trigger button")).click();
    const input = await until(() => /** @type {HTMLInputElement | null} */ (document.querySelector("dialog[open] input")));
    const summary = () => document.querySelector("pagefind-summary")?.textContent?.trim() ?? "";
    input.focus();
    input.select();
    document.execCommand("insertText", false, query);
    await until(() => new RegExp(`results? for ${query}$`).test(summary()));
    if (summary().startsWith("No results")) return [];
    return until(() => {
      const links = [...document.querySelectorAll(".pf-result")].slice(0, 3).map((result) => result.querySelector("a")?.href);
      return links.length > 0 && links.every(Boolean) && links;
    });
  },

  /** Reports whether the page is wider than the window. */
  overflows: () => document.documentElement.scrollWidth > document.documentElement.clientWidth,

  /** Reports whether the header's links extend below it. */
  headerOverflows() {
    const header = /** @type {HTMLElement} */ (document.querySelector("body > header"));
    return header.scrollHeight > header.offsetHeight;
  },

  /** Opens the menu on a phone, and reports whether that made it visible. */
  opensMenu() {
    const visible = () => document.getElementById("menu")?.checkVisibility();
    const before = visible();
    /** @type {HTMLElement} */ (document.querySelector("button.menu")).click();
    return !before && visible();
  },
};

Object.assign(globalThis, { reader });
