// What a person does and sees in the web client. All functions wait until it can be done. It builds on browsertest/driver.js.
globalThis.person = (() => {
  const { find, locate, until, visibleText, wholeText } = driver;
  const painted = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
  const result = (request) => new Promise((done, fail) => Object.assign(request, { onsuccess: () => done(request.result), onerror: fail }));
  let storedKeys; // as of the last look
  const stored = async () => {
    await new Promise((done) => setTimeout(done, 50)); // constant reading would delay the web client's writes
    const db = await result(indexedDB.open("chatnode", 1));
    const rows = db.transaction("rows").objectStore("rows");
    const [keys, values] = await Promise.all([result(rows.getAllKeys()), result(rows.getAll())]).finally(() => db.close());
    storedKeys = keys;
    return values;
  };
  const texts = () => driver.all(".msg:not(.failed) .text").map(visibleText);
  const rowOf = (start) => driver.all(".msg", start).find((row) => visibleText(row.querySelector(".text")).startsWith(start));
  const isAnnounced = (selector, text) => driver.all(selector, text).some((e) => e.checkVisibility() && !e.closest("[aria-hidden=true]"));

  const { fetch, setTimeout: startTimer } = globalThis;
  const { send } = WebSocket.prototype;
  let answer = () => {};
  const held = []; // answers that are on their way once answer was called
  const early = []; // answers that holdAnswers keeps back
  let timersHeld = false;

  const self = {
    find,
    until,
    painted,
    paints: () => Promise.race([painted().then(() => true), new Promise((done) => setTimeout(done, 5000, false))]),
    // What helps to understand why a test waits in vain.
    async report() {
      const paints = await self.paints();
      const { scrollTop, scrollHeight } = document.querySelector(".log") ?? {};
      const focus = document.activeElement.outerHTML.slice(0, 200);
      const facts = { paints, visibility: document.visibilityState, scrollTop, scrollHeight, focus, storedKeys };
      return `${driver.obstacle}\n${JSON.stringify(facts)}\n${document.body.innerText.replace(/\n+/g, " | ").slice(0, 2000)}`;
    },
    // Has everything wait that the page asks with this text, until answer is called.
    async hold(text) {
      const answered = new Promise((done) => (answer = done));
      globalThis.fetch = async (address, init) => {
        if (!String(address).includes(text)) return fetch(address, init);
        const response = answered.then(() => fetch(address, init));
        held.push(response.then((it) => it.clone().text()));
        return response;
      };
      WebSocket.prototype.send = function (frame) {
        if (!String(frame).includes(text)) return send.call(this, frame);
        const reply = (done) => this.addEventListener("message", ({ data }) => String(data).includes(text) && done());
        held.push(answered.then(() => send.call(this, frame)).then(() => new Promise(reply)));
      };
      return true;
    },
    // Lets requests for this path be answered, and keeps the answers from the page until answer is called.
    async holdAnswers(path) {
      const answered = new Promise((done) => (answer = done));
      globalThis.fetch = async (address, init) => {
        if (!String(address).endsWith(path)) return fetch(address, init);
        const response = fetch(address, init);
        const body = response.then((it) => it.clone().text());
        early.push(body);
        held.push(body);
        await answered;
        return response;
      };
      return true;
    },
    // Waits until the node has given those answers. Later ones are not held.
    async stopHolding() {
      await settled();
      await until(() => early.length);
      Object.assign(globalThis, { fetch });
      await Promise.all(early.splice(0));
      return true;
    },
    async answer() {
      Object.assign(globalThis, { fetch });
      Object.assign(WebSocket.prototype, { send });
      answer();
      await Promise.all(held.splice(0));
      await painted();
      return true;
    },
    /**
     * Delivers the responses to the next requests that contain these texts in one WebSocket frame, as a busy server does.
     * @param {...string} wanted
     */
    async batchResponses(...wanted) {
      const objectsOf = (frame) => [JSON.parse(frame)].flat();
      const refs = [];
      const batch = [];
      let deliver;
      WebSocket.prototype.send = function (frame) {
        for (const request of objectsOf(frame)) {
          const index = wanted.findIndex((text) => JSON.stringify(request).includes(text));
          if (index >= 0) refs[index] ??= request.ref;
        }
        deliver ??= this.onmessage;
        this.onmessage = ({ data }) => {
          for (const object of objectsOf(data)) {
            if (refs.includes(object.ref ?? 0)) batch.push(object);
            else deliver({ data: JSON.stringify(object) });
          }
          if (batch.length < wanted.length) return;
          Object.assign(WebSocket.prototype, { send });
          this.onmessage = deliver;
          deliver({ data: JSON.stringify(batch) });
        };
        send.call(this, frame);
      };
      return true;
    },
    /** Keeps new timers with exactly this delay from firing until `releaseTimers`, so that a slow test cannot miss a temporary state. @param {number} ms */
    holdTimers(ms) {
      timersHeld = true;
      globalThis.setTimeout = (run, delay, ...args) => {
        if (delay !== ms) return startTimer(run, delay, ...args);
        const timer = setInterval(() => { // the page's clearTimeout also cancels an interval
          if (timersHeld) return;
          clearInterval(timer);
          run(...args);
        }, delay);
        return timer;
      };
      return true;
    },
    releaseTimers() {
      timersHeld = false;
      globalThis.setTimeout = startTimer;
      return true;
    },
    async register(user) {
      await self.press("form a", "Create account");
      await self.says("h1", "Create account");
      await self.fill("#user", user);
      await self.fill("#password", "correct horse");
      await self.press("form .btn.main");
      await self.says(".list");
      await self.gone(".list [aria-busy=true]"); // a channel that a test creates before the list has loaded would change the layout
      return true;
    },
    // Goes back to the list of conversations, which a phone hides behind the other screens.
    async showList() {
      while ((await until(() => find(".list") ?? find("button.back"))).matches(".back")) {
        const { href } = location;
        await driver.click(() => driver.all("button.back").filter(driver.isVisible).slice(-1)); // a panel covers its conversation
        await until(() => location.href !== href);
        await settled();
      }
      return true;
    },
    async open(title) {
      await self.press(".conv", title);
      await self.says(".log .msg");
      return true;
    },
    fill: (selector, text) => driver.fill(locate(selector), text),
    // Waits until the text is kept on the device.
    async type(selector, text) {
      await self.fill(selector, text);
      const quoted = JSON.stringify(text);
      await until(async () => [JSON.stringify(await stored()), ...Object.values(localStorage)].some((kept) => kept.includes(quoted)));
      return true;
    },
    pick: (selector, value) => driver.select(locate(selector), value),
    // Presses a key in an element, or without a selector wherever the focus is.
    async key(selector, key, modifiers) {
      if (selector) await driver.focus(locate(selector));
      return driver.key(key, modifiers);
    },
    // Presses Enter as an input method reports it. No browser protocol produces these events.
    async composingEnter(properties) {
      document.activeElement.dispatchEvent(new KeyboardEvent("keydown", { key: "Enter", bubbles: true, cancelable: true, ...properties }));
      await settled();
      return true;
    },
    // Waits until what has this name, or this text, has the focus.
    async focused(name) {
      const named = (e) => [e.getAttribute("aria-label"), e.title].includes(name) || visibleText(e).includes(name);
      await until(() => document.activeElement !== document.body && named(document.activeElement));
      return name;
    },
    // Waits until the field has a text.
    filled: (selector) => until(() => find(selector)?.value),
    // Waits until the box has this text.
    holds: (text) => until(() => find(".composer textarea")?.value === text && "yes"),
    keeps: (...all) => until(async () => stored().then((rows) => all.every((text) => JSON.stringify(rows).includes(text)))),
    keepsTogether: (...all) => until(async () => (await stored()).some((row) => all.every((text) => JSON.stringify(row).includes(text)))),
    keepsKey: (suffix) => until(() => stored().then(() => storedKeys.some((key) => key.endsWith(suffix)))),
    keepsNothing: () => until(async () => (await stored()).length === 0),
    write: (...all) => self.writeIn(".talk", ...all),
    async writeIn(part, ...all) {
      for (const text of all) {
        await self.fill(`${part} .composer textarea`, text);
        await self.key(`${part} .composer textarea`, "Enter");
      }
      return true;
    },
    // Waits until so many messages whose text begins so are there, all with a place in the log.
    async sees(n, start) {
      const own = () => texts().filter((text) => text.startsWith(start));
      await until(() => own().length >= n && !document.querySelector(".ticks.sending, .ticks.waiting"));
      return own();
    },
    says: async (selector, text) => visibleText(await until(() => find(selector, text))),
    // Like says, but the result includes hidden text, for tests of what must be absent.
    wholeText: async (selector, text) => wholeText(await until(() => find(selector, text))),
    // Waits for text that is meant for screen readers, and therefore need not be visible.
    announces: (selector, text) => until(() => isAnnounced(selector, text)),
    // What arrives is read out, or how much when it comes at the same time.
    hears: (text) => until(() => [text, "new messages"].some((heard) => isAnnounced("[aria-live=polite]", heard))),
    press: (selector, text, options) => driver.click(locate(selector, text), options),
    rightClick: (selector, text) => self.press(selector, text, { button: "right" }),
    hover: (selector, text) => driver.hover(locate(selector, text)),
    focus: (selector, text) => driver.focus(locate(selector, text)),
    longPress: (selector, text, appears) => driver.longPress(locate(selector, text), appears),
    swipe: (selector, dx, dy) => driver.swipe(locate(selector), dx, dy),
    // For what shows only for a moment, and may be over before the next call comes.
    async pressAndSee(selector, text, shown, shownText) {
      const [seen] = await Promise.all([self.says(shown, shownText), self.press(selector, text)]);
      return seen;
    },
    // Opens the menu of the message with this text.
    async menu(text) {
      const message = () => locate(".msg[data-seq] :is(.text, .media)", text)().map((e) => e.closest(".bubble"));
      if (driver.hasTouchScreen()) return driver.longPress(message, ".menu button");
      const button = () => message().flatMap((e) => [...e.querySelectorAll('[aria-label="More"]')]);
      await driver.click(button, { hovering: message });
      await self.says(".menu button");
      return true;
    },
    // Waits for an element that is not displayed, such as a link in the head.
    contains: (selector, text) => until(() => driver.all(selector, text).length > 0),
    // A hidden element is not gone.
    gone: (selector) => until(() => !document.querySelector(selector)),
    // Takes an entry of that menu.
    async choose(text, entry) {
      await self.menu(text);
      return self.press(".menu button", entry);
    },
    // Goes up to the first message that begins so, and tells where it stands.
    async lookAt(start) {
      const row = await until(() => rowOf(start));
      row.scrollIntoView({ block: "center" });
      await painted();
      return self.placeOf(start);
    },
    async placeOf(start) {
      const row = rowOf(start);
      return row ? row.getBoundingClientRect().top : -1e6;
    },
    async newest() {
      const log = await until(() => document.querySelector(".log"));
      // On an overloaded machine, the driver may have stopped waiting for the module that handles the key.
      let handled = false;
      const notice = (event) => (handled = event.defaultPrevented);
      addEventListener("keydown", notice);
      while (!handled) await self.key(".talk .log", "End");
      removeEventListener("keydown", notice);
      return until(() => log.scrollHeight - log.scrollTop - log.clientHeight < 48);
    },
    // How many messages are in the page once so many new ones came below the reader.
    async messagesWith(fresh) {
      await until(() => driver.all(".jump .badge").map(visibleText).includes(String(fresh)));
      return document.querySelectorAll(".log .msg").length;
    },
    // Scrolls up so many pixels, and tells how far the page was off at the worst step, and by how many entries it went.
    async scrollUp(pixels) {
      const log = await until(() => document.querySelector(".log"));
      const out = { worst: 0, messages: 0, elements: 0, pixels: 0, entries: 0 };
      const top = () => Number(log.querySelector("li[data-seq]").dataset.seq);
      const from = top();
      while (out.pixels < pixels) {
        if (log.scrollTop === 0) await until(() => log.scrollTop > 0); // the next page is on its way
        const edge = log.getBoundingClientRect().top;
        const row = document.elementFromPoint(innerWidth / 2, edge + 1).closest("li[data-seq]") ?? log.querySelector("li[data-seq]");
        const place = () => row.getBoundingClientRect().bottom; // the first one may lose its name, which stands above the text
        const before = place();
        log.scrollTop -= 300;
        const after = place();
        await painted();
        await painted();
        out.worst = Math.max(out.worst, Math.abs(place() - after));
        out.pixels += after - before;
        out.messages = Math.max(out.messages, log.querySelectorAll(".msg").length);
        out.elements = Math.max(out.elements, document.querySelectorAll("*").length);
      }
      out.entries = from - top();
      return out;
    },
    // Everything that somebody's text could have brought into the page.
    async foreign() {
      const script = document.createElement("script");
      try {
        script.textContent = "globalThis.ran = true";
        document.head.append(script);
      } catch {
        // The policy refuses it even earlier.
      }
      await settled();
      const links = [...document.querySelectorAll("a[href]")].map((a) => a.protocol).filter((p) => !/^https?:$/.test(p));
      return { ran: !!globalThis.ran, images: document.querySelectorAll("img, iframe, b b, h1 *").length, links };
    },
    // Counts the changes of the page while the action runs: all, and those among the messages and in the list.
    async work(action, ...args) {
      const count = { all: 0, log: 0, list: 0 };
      const look = (records) => {
        for (const { target } of records) {
          const element = target.closest ? target : target.parentElement;
          count.all++;
          if (element?.closest(".log")) count.log++;
          if (element?.closest(".list")) count.list++;
        }
      };
      const observer = new MutationObserver(look);
      observer.observe(document, { subtree: true, childList: true, attributes: true, characterData: true });
      await self[action](...args);
      look(observer.takeRecords());
      observer.disconnect();
      return count;
    },
    // Types so many letters, one after the other.
    async letters(n) {
      for (let i = 0; i < n; i++) await self.key(".composer textarea", "a");
      return true;
    },
    loaded: async () => performance.getEntriesByType("resource").map(({ name }) => name),
    // What fades is judged where it ends: a colour on its way, begun in light and seen in dark, is nobody's choice.
    async violations() {
      for (const a of document.getAnimations()) {
        if (Number.isFinite(a.effect.getComputedTiming().endTime)) a.finish();
      }
      const { violations } = await globalThis.axe.run(document, { resultTypes: ["violations"], selectors: false });
      const page = document.documentElement;
      const wide = page.scrollWidth > page.clientWidth ? [`the page is ${page.scrollWidth} px wide, the window ${page.clientWidth}`] : [];
      const describe = (n) => `${n.html.slice(0, 160)} (${n.any[0]?.message ?? n.failureSummary})`;
      return wide.concat(violations.map(({ id, nodes }) => `${id}: ${nodes.slice(0, 3).map(describe).join("; ")}`));
    },
  };
  return self;
})();
