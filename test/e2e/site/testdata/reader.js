// What the tests do in a page of the site. Go evaluates this file after browsertest/driver.js, and then calls one of its functions.

const { until, locate } = driver;

const reader = {
  /**
   * Types into the search dialog, and returns the URLs of the first three pages that it lists.
   * @param {string} query
   */
  async search(query) {
    if (!driver.find("dialog[open]")) await driver.click(locate("pagefind-modal-trigger button"));
    await driver.fill(locate("dialog[open] input"), query);
    const summary = () => driver.all("pagefind-summary").map(driver.visibleText).join("").trim();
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

  /** Returns the entrances in the header, and the groups of the page's menu. URLs are absolute. */
  navigation: () => ({
    parts: [...document.querySelectorAll(".parts a")].map((link) => ({
      name: driver.visibleText(link),
      url: link.href,
      current: link.hasAttribute("aria-current"),
    })),
    groups: [...document.querySelectorAll("#menu details")].map((group) => ({
      name: driver.visibleText(group.querySelector("summary")),
      open: group.open,
      urls: [...group.querySelectorAll("a")].map((link) => link.href),
    })),
  }),

  /**
   * Scrolls to one of the page's diagrams, and measures it.
   * @param {number} index
   */
  diagram(index) {
    const figure = document.querySelectorAll(".diagram")[index];
    figure.scrollIntoView();
    const labels = [...figure.querySelectorAll("text")];
    const sizes = labels.map((label) => parseFloat(getComputedStyle(label).fontSize) * label.getScreenCTM().a);
    return {
      scrolls: figure.scrollWidth > figure.clientWidth,
      smallestText: Math.min(...sizes),
      textColors: [...new Set(labels.map((label) => getComputedStyle(label).fill))],
      themeColors: [getComputedStyle(document.body).color, getComputedStyle(document.body).backgroundColor],
    };
  },

  /** Opens the menu on a phone, and reports whether that made it visible. */
  async opensMenu() {
    const before = driver.find("#menu");
    await driver.click(locate("button.menu"));
    return !before && !!driver.find("#menu");
  },
};

Object.assign(globalThis, { reader });
