// Records which messages have been on the screen in front of the person, without the help of the web client. It runs before the page's own code.
globalThis.attention = (() => {
  const lookEvery = 250; // ms, as in client/ts/src/reading.ts
  const speedUp = 5;
  const shown = new Set();
  let attended = false;
  let looks = 0;

  /** Returns the rows of which any part is uncovered inside their list. */
  const onScreen = () => [...document.querySelectorAll(".log .msg[data-seq]")].filter((row) => {
    const [box, list] = [row.getBoundingClientRect(), row.closest(".log").getBoundingClientRect()];
    const [top, bottom] = [Math.max(box.top, list.top), Math.min(box.bottom, list.bottom + 1)];
    const isExposed = (y) => row.closest(".stage").contains(document.elementFromPoint((box.left + box.right) / 2, y));
    return top < bottom && [top, (top + bottom) / 2, bottom - 4].some(isExposed);
  });
  const nameOf = (row) => /\bn\d+\b/.exec(row.querySelector(".text")?.innerText)?.[0] ?? "";
  const record = () => attended && onScreen().forEach((row) => shown.add(nameOf(row)));

  // The reading rule runs faster. Each of its looks is also one of this script, which therefore misses nothing that the rule could have seen.
  const { setInterval: startInterval } = globalThis;
  globalThis.setInterval = (look, ms, ...args) => {
    if (ms !== lookEvery) return startInterval(look, ms, ...args);
    return startInterval(() => {
      record();
      look();
    }, lookEvery / speedUp);
  };
  setInterval(() => looks++, lookEvery);
  document.hasFocus = () => attended;

  return {
    shown: () => [...shown],
    /** Returns the name of a visible message of bob's. */
    visible: () => driver.until(() => onScreen().filter((row) => !row.matches(".mine")).map(nameOf).filter(Boolean).at(-1)),
    attend(on) {
      attended = on;
      dispatchEvent(new Event(on ? "focus" : "blur"));
      return true;
    },
    /** Waits until the reading rule has had the time to act on what is on the screen. */
    async dwell() {
      const enough = looks + 7;
      return driver.until(() => looks >= enough);
    },
    async go(path) {
      history.pushState(null, "", path);
      dispatchEvent(new PopStateEvent("popstate"));
      await settled();
      return true;
    },
    /** Scrolls the frontmost list by half a screen. Returns whether it has moved. */
    async scroll() {
      const list = [...document.querySelectorAll(".log")].at(-1);
      const { scrollTop } = list;
      list.scrollTop += list.clientHeight / 2;
      const moved = list.scrollTop !== scrollTop;
      await settled();
      return moved;
    },
    async attach() {
      const clipboardData = new DataTransfer();
      clipboardData.items.add(new File(["minutes"], "minutes.txt", { type: "text/plain" }));
      await driver.until(() => driver.find('.talk [aria-label="Attach files"]'));
      document.querySelector(".talk .composer textarea").dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
      return person.says(".talk .composer", "minutes");
    },
  };
})();
