// What must hold in every browser. Each check resolves to the faults that it found. It needs person.js.
globalThis.checks = (() => {
  const { find, until, painted } = person;
  const thrown = [];
  window.addEventListener("error", (event) => thrown.push(event.message));
  window.addEventListener("unhandledrejection", (event) => thrown.push(String(event.reason)));

  const all = (selector) => [...document.querySelectorAll(selector)].filter((e) => e.getClientRects().length);
  const box = (element) => element.getBoundingClientRect();
  const named = (element) => element.outerHTML.slice(0, 90);
  const centre = (element) => {
    const { x, y, width, height } = box(element);
    return { x: Math.round(x + width / 2), y: Math.round(y + height / 2) };
  };
  const scrolls = (element) => getComputedStyle(element).overflowY === "auto";
  // Whether a finger can get at it. Unlike scrollIntoView, a finger cannot scroll what hides its overflow.
  const reachable = (element) => {
    for (let e = element; e; e = e.parentElement) {
      if (!scrolls(e)) continue;
      e.scrollTop += centre(element).y - centre(e).y;
      break;
    }
    const { x, y } = centre(element);
    return element.contains(document.elementFromPoint(x, y));
  };
  // What has content-visibility takes no touch until a frame has found it on the screen.
  const rendered = (element) => element.checkVisibility?.({ contentVisibilityAuto: true }) ?? true;
  const outOfReach = (elements) => elements.filter((e) => !reachable(e)).map((e) => `cannot be reached: ${named(e)}`);
  const unreachable = (selector) => outOfReach(all(selector));

  return {
    unreachable,
    errors: () => thrown,
    colours() {
      const themes = { dark: "rgb(62, 113, 215)", light: "rgb(29, 79, 176)" };
      return Object.entries(themes).flatMap(([theme, want]) => {
        document.documentElement.dataset.theme = theme;
        const got = getComputedStyle(document.body).accentColor;
        return got === want ? [] : `the accent of the ${theme} theme is ${got}, want ${want}`;
      });
    },
    async menu() {
      await until(() => all(".menu button").some(rendered));
      const { left, top, right, bottom } = box(find(".menu"));
      const inside = left >= 0 && top >= 0 && right <= innerWidth && bottom <= innerHeight;
      return inside ? outOfReach(all(".menu button").filter(rendered)) : ["the menu leaves the window"];
    },
    // A row arrives and the log is resized while lazy.css is loading.
    async loadingStyles() {
      const styles = document.querySelector('link[rel=stylesheet][href$="lazy.css"]');
      const column = find(".log .col");
      const row = find(".log .day").cloneNode(true);
      const link = Object.assign(styles.cloneNode(), { href: `${styles.href}?again` });
      await new Promise((loaded) => requestAnimationFrame(() => {
        link.onload = loaded;
        styles.after(link);
        column.append(row);
        column.style.width = "90%";
      }));
      link.remove();
      row.remove();
      column.style.width = "";
      await painted();
      return thrown;
    },
    // The newest message stays in view while the box grows.
    async longDraft() {
      const log = find(".log");
      const before = log.clientHeight;
      await person.press(".composer textarea");
      for (const lines of [2, 7, 1, 4]) {
        await driver.type("a\n".repeat(lines));
        await painted();
      }
      await painted();
      const hidden = log.scrollHeight - log.scrollTop - log.clientHeight;
      if (log.clientHeight === before) return ["the box does not grow"];
      return hidden > 1 ? [`${hidden} px of messages are hidden below the box`] : [];
    },
    // Reads up until the page has had to drop messages, and down again. What is in view must only move with the reader.
    async history(scroll = (log, by) => (log.scrollTop += by)) {
      const log = find(".log");
      const rows = () => all(".log .msg");
      const start = Number(rows().at(-1).dataset.seq);
      for (const [by, arrived] of [[-1100, (seq) => seq < start - 280], [1100, (seq) => seq > start - 40]]) {
        for (let row; !arrived(Number(row?.dataset.seq)); ) {
          scroll(log, by);
          row = rows().find((r) => box(r).top > box(log).top);
          const before = box(row).bottom;
          const off = () => Math.abs(box(row).bottom - before);
          await painted();
          await painted();
          for (let frames = 0; off() > 1.5 && frames < 10; frames++) await painted();
          if (off() > 1.5) return [`message ${row.dataset.seq} moved by ${off()} px`];
        }
      }
      return [];
    },
    // Nothing is too wide for a phone or too small for a finger, and no field makes an iPhone zoom in.
    sizes() {
      const wide = all("dialog, .dlg, .scroll, .log, .bar, .side, .composer, .door, .cards").filter((e) => e.scrollWidth > e.clientWidth + 1);
      const small = all("button, select, summary").filter((e) => Math.min(box(e).width, box(e).height) < 24);
      const zooms = all("textarea, select, input:not([type=checkbox], [type=radio])").filter((e) => parseFloat(getComputedStyle(e).fontSize) < 16);
      const stretched = all("kbd").filter((e) => box(e).height > 24);
      return Object.entries({ wide, small, zooms, stretched }).flatMap(([fault, found]) => found.map((e) => `${fault}: ${named(e)}`));
    },
  };
})();
