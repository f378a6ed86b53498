// Observes and operates a page with the React components. It runs before the application, and its functions use those of person.js.
(() => {
  const faults = [];
  const reportError = console.error;
  console.error = (...args) => void (faults.push(`console: ${args.join(" ")}`), reportError(...args));
  addEventListener("error", ({ message }) => faults.push(message));
  addEventListener("unhandledrejection", ({ reason }) => faults.push(`unhandled: ${reason}`));

  // Scripted scrolling is not input, and after a minute without input nothing counts as read.
  setInterval(() => dispatchEvent(new Event("wheel")), 1000);

  const sockets = [];
  globalThis.WebSocket = class extends WebSocket {
    /** @param {string} url */
    constructor(url) {
      super(url);
      sockets.push(this);
    }
  };

  const pane = ".chatnode-pane:not(.chatnode-thread)";
  const all = (selector) => [...document.querySelectorAll(selector)];
  const textOf = (message) => [...message.querySelectorAll(".chatnode-text")].map(driver.wholeText)[0] ?? ""; // identifies the message
  const isStored = (message) => !!message.closest("li").querySelector("[data-end]");
  const numbered = () => all(`${pane} .chatnode-message`).filter((message) => /^\w+ #\d+$/.test(textOf(message)));

  // After every change of the DOM, each message with a text like "ann #3" must be present once, in the same element and in order.
  const elements = new Map();
  let order = [];
  new MutationObserver(() => {
    const messages = numbered();
    const latest = new Map();
    for (const message of messages) {
      const text = textOf(message);
      const [writer, number] = text.split(" #");
      if (Number(number) <= latest.get(writer)) faults.push(`${text} is doubled or out of order`);
      if ((elements.get(text) ?? message) !== message) faults.push(`${text} has another element`);
      latest.set(writer, Number(number));
      elements.set(text, message);
    }
    for (const [text, message] of elements) if (!messages.includes(message) && elements.delete(text)) faults.push(`${text} disappeared`);
    const stored = messages.filter(isStored).map(textOf);
    if (order.some((text, i) => stored[i] !== text)) faults.push(`the order changed from ${order} to ${stored}`);
    order = stored;
  }).observe(document, { subtree: true, childList: true, characterData: true });

  const scroller = () => document.querySelector(`${pane} .chatnode-scroller`);
  const top = (element) => element.getBoundingClientRect().top;
  const firstVisible = () => all(`${pane} .chatnode-row`).find((row) => top(row) >= top(scroller()));
  const passes = {};
  let remembered;

  globalThis.reactPage = {
    faults: () => faults.splice(0),
    sockets: () => sockets.length,
    /** @param {string} part @param {...string} texts */
    async post(part, ...texts) {
      for (const text of texts) {
        await person.fill(`${part} textarea`, text);
        await person.key(`${part} textarea`, "Enter");
      }
      return true;
    },
    /** Waits for a number of stored messages, and returns all numbered texts. @param {number} count */
    async stored(count) {
      await person.until(() => numbered().filter(isStored).filter(driver.isVisible).length >= count);
      return numbered().map((message) => driver.visibleText(message.querySelector(".chatnode-text")));
    },
    /** @param {string} name @param {BlobPart} [contents] a photo by default */
    async attach(name, contents) {
      await person.until(() => document.querySelector(`${pane} input`));
      const canvas = new OffscreenCanvas(600, 400);
      const context = Object.assign(canvas.getContext("2d"), { fillStyle: "teal" });
      context.fillRect(0, 0, 600, 400);
      context.clearRect(200, 120, 200, 160);
      const transfer = new DataTransfer();
      transfer.items.add(new File([contents ?? (await canvas.convertToBlob())], name, { type: contents ? "image/svg+xml" : "image/png" }));
      Object.assign(document.querySelector(`${pane} input`), { files: transfer.files }).dispatchEvent(new Event("change", { bubbles: true }));
      return person.says(".chatnode-composer li", name);
    },
    /** Waits for a decoded photo, and returns its URL. @param {string} within */
    photo: (within) => person.until(() => all(`${within} img`).find((image) => image.naturalWidth === 600)?.src),
    /** Clicks a file, and returns the name, type and text of what the browser would save. @param {string} name */
    async download(name) {
      const saved = new Promise((done) => (HTMLAnchorElement.prototype.click = function () { done(this); }));
      await person.press(".chatnode-file", name);
      const link = await saved;
      const blob = await (await fetch(link.href)).blob();
      return `${link.download} ${blob.type} ${await blob.text()}`;
    },
    /** Headless browsers have no hidden tabs. @param {string} state */
    visibility(state) {
      Object.defineProperty(document, "visibilityState", { value: state, configurable: true });
      Object.defineProperty(document, "hidden", { value: state === "hidden", configurable: true });
      return document.dispatchEvent(new Event("visibilitychange"));
    },
    /** Waits until the list has checked its visibility often enough to mark a message as read. Each check calls `hasFocus`. */
    async readingChecked() {
      let checks = 0;
      document.hasFocus = () => ++checks > 0;
      await person.until(() => checks > 6);
      return Reflect.deleteProperty(document, "hasFocus");
    },
    async settled() {
      for (let frames = 0; frames < 3; frames++) await person.painted();
      return true;
    },
    /** Scrolls up to 5 steps toward one end of the history, and reports all that it has passed in that direction. @param {number} direction -1 or 1 */
    async scroll(direction) {
      const { seen, result } = (passes[direction] ??= { seen: new Set(), result: { elements: 0, drift: 0, done: false } });
      const element = await person.until(() => firstVisible() && scroller());
      for (let step = 0; step < 5 && !result.done; step++) {
        for (const end of all(`${pane} [data-end]`)) seen.add(end.dataset.end);
        result.elements = Math.max(result.elements, all("*").length);
        const before = element.scrollTop;
        element.scrollTop += direction * 2000;
        const [row, moved] = [firstVisible(), element.scrollTop !== before];
        const y = top(row);
        await person.painted();
        await person.painted();
        result.drift = Math.max(result.drift, row.isConnected ? Math.abs(top(row) - y) : 1e6);
        const more = direction < 0 ? element.scrollTop > 0 || person.find("button", "Show older") : person.find(".chatnode-latest");
        result.done = !moved && !more;
      }
      return { ...result, messages: seen.size };
    },
    /** Waits until an element with the text is inside the window. @param {string} selector @param {string} text */
    inView: (selector, text) => person.until(() => all(selector).some((e) => top(e) > 0 && top(e) < innerHeight && driver.visibleText(e).includes(text))),
    /** Waits until the open conversation has fewer unread messages than `count`, and returns their number. @param {number} count */
    async unreadBelow(count) {
      const unread = () => Number(all("[aria-current] .chatnode-badge").map(driver.visibleText).join().replace(/\D/g, ""));
      await person.until(() => unread() < count);
      return unread();
    },
    remember: () => !!(remembered = { row: firstVisible(), y: top(firstVisible()) }),
    drift: () => (remembered.row.isConnected ? Math.abs(top(remembered.row) - remembered.y) : 1e6),
    gap: () => scroller().scrollHeight - scroller().scrollTop - scroller().clientHeight,
    /** Waits until no stored row contains the text. @param {string} text */
    forgot: (text) => person.until(async () => !(await reactPage.storage()).includes(text)),
    async storage() {
      const result = (request) => new Promise((done, fail) => Object.assign(request, { onsuccess: () => done(request.result), onerror: fail }));
      const db = await result(indexedDB.open("chatnode"));
      return JSON.stringify(await result(db.transaction("rows").objectStore("rows").getAll()).finally(() => db.close()));
    },
  };
})();
