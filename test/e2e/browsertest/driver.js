// Operates a page as a person does. An action waits for exactly one visible, enabled, stable and uncovered element, and then asks
// the Go side for real input by calling `requestInput`. It begins and ends with a settled page; see settled.js. `playwright` has
// Playwright's checks; see driver.go.
globalThis.driver = (() => {
  /** @typedef {() => Element[]} Locator Returns the current candidates. It is called for each attempt, because the page may redraw. */
  /** @typedef {{ x: number, y: number }} Point */

  const pollMs = 15;
  /** How long the effect of a press may take before the press counts as lost. */
  const effectDelayMs = 3000;

  /** Waits until a function returns something. @template T @param {() => T} look */
  async function until(look) {
    for (;;) {
      const seen = await look();
      if (seen) return seen;
      await new Promise((again) => setTimeout(again, pollMs));
    }
  }

  /** Like `until`, but gives up and returns false if a press has had no effect. @param {() => unknown} look */
  async function takesEffect(look) {
    let polls = effectDelayMs / pollMs;
    await until(() => look() || polls-- <= 0);
    return !!look();
  }

  /** Reports whether a style hides an element with all its content. The clip path marks text for screen readers. @param {CSSStyleDeclaration} style */
  function hides(style) {
    const collapsed = style.overflow === "hidden" && (style.width === "0px" || style.height === "0px");
    return collapsed || style.display === "none" || style.opacity === "0" || style.clipPath === "inset(50%)";
  }

  /** Reports whether a person can see an element, if necessary after scrolling. The title is shown in the tab. @param {Element} element */
  function isVisible(element) {
    if (element.matches("head > title")) return true;
    if (!playwright.utils.isElementVisible(element)) return false;
    for (let e = element; e; e = e.parentElement) if (hides(getComputedStyle(e))) return false;
    return true;
  }

  /** Reports whether the text that is directly inside an element is drawn. Its children may differ. @param {CSSStyleDeclaration} style */
  function drawsText(style) {
    const transparent = /^rgba\(.*, 0\)$|\/ 0\)$/.test(style.webkitTextFillColor); // the fill color defaults to `color`
    return style.visibility === "visible" && !transparent && parseFloat(style.fontSize) > 0;
  }

  /** Returns `textContent` without the hidden parts. @param {Element} element @returns {string} */
  function visibleText(element) {
    const textOf = (node) => {
      if (node.nodeType === Node.TEXT_NODE) return drawsText(getComputedStyle(node.parentElement)) ? node.data : "";
      if (node.nodeType !== Node.ELEMENT_NODE || hides(getComputedStyle(node))) return "";
      return contentOf(node);
    };
    const contentOf = (e) => [...(e.matches("details:not([open])") ? e.querySelectorAll(":scope > summary") : e.childNodes)].map(textOf).join("");
    return isVisible(element) ? contentOf(element) : "";
  }

  /** Includes hidden text. Use it only to check that a text is absent, or for text that is not meant to be seen. @param {Node} node */
  const wholeText = (node) => node.textContent;

  /** Returns the elements that contain a text, whether or not they are visible. @param {string} selector */
  const all = (selector, text = "") => [...document.querySelectorAll(selector)].filter((element) => wholeText(element).includes(text));

  /** Returns the first visible element that shows a text. @param {string} selector */
  const find = (selector, text = "") => all(selector, text).find((element) => (text ? visibleText(element).includes(text) : isVisible(element)));

  /** Returns a label without additions such as a keyboard shortcut or a badge. @param {Element} element */
  const ownText = (element) => [...element.childNodes].map((node) => (node.nodeType === Node.TEXT_NODE ? node.data : "")).join("");

  /** Locates the elements that show a text. Those with exactly that label are preferred. @param {string} selector @returns {Locator} */
  const locate = (selector, text = "") => () => {
    if (!text) return all(selector);
    const showing = all(selector, text).filter((element) => isUsable(element) && visibleText(element).includes(text));
    const exact = showing.filter((element) => [visibleText(element), ownText(element)].some((label) => label.trim() === text));
    return exact.length > 0 ? exact : showing;
  };

  /** A transparent element counts, because it may appear under the pointer. @param {Element} element */
  function isUsable(element) {
    const behindDialog = document.querySelector("dialog:modal") && !element.closest("dialog:modal");
    return !behindDialog && ["visible", "enabled", "non-inert"].every((state) => playwright.elementState(element, state, true).matches);
  }

  let acknowledge = () => {};

  /** Has the browser produce input, and waits until the page has received it. @param {...object} inputs see Input in driver.go */
  const send = (...inputs) => new Promise((done, fail) => {
    acknowledge = (error) => (error ? fail(new Error(error)) : done());
    globalThis.requestInput(JSON.stringify(inputs));
  });

  /**
   * Repeats an attempt on the only usable element until it succeeds.
   * @param {Locator} locator
   * @param {(element: Element) => Promise<string | void> | string | void} attempt returns the obstacle, if there is one
   * @param {Locator} [hovering] what the mouse must be over for the element to appear
   */
  const withOnly = (locator, attempt, hovering) => until(async () => {
    if (hovering && !locator().some(isUsable)) await hover(hovering);
    const usable = locator().filter(isUsable);
    const obstacle = usable.length === 1 ? await attempt(usable[0]) : `${usable.length} visible and enabled elements match`;
    self.obstacle = obstacle ? `${obstacle}: ${usable.slice(0, 3).map((element) => playwright.previewNode(element)).join(", ")}` : "";
    return !obstacle;
  });

  /** @param {Element} element @param {boolean} [atEnd] near the right edge instead of the center @returns {Point} */
  function pointOn(element, atEnd) {
    const box = [...element.getClientRects()].find(({ width }) => width > 0) ?? element.getBoundingClientRect(); // a link may wrap
    return { x: Math.floor(atEnd ? box.right - Math.min(10, box.width / 2) : box.x + box.width / 2), y: Math.floor(box.y + box.height / 2) };
  }

  /** Centers an element. Unlike `scrollIntoView`, a person cannot scroll a box that hides its overflow. @param {Element} element */
  function scrollTo(element) {
    for (let box = element.parentElement; box; box = box.parentElement) {
      const isPage = box === document.scrollingElement;
      const scrolls = (overflow) => overflow === "auto" || overflow === "scroll" || (isPage && overflow === "visible");
      const { overflowX, overflowY } = getComputedStyle(box);
      const from = pointOn(element);
      const to = isPage ? { x: innerWidth / 2, y: innerHeight / 2 } : pointOn(box);
      box.scrollBy({ left: scrolls(overflowX) ? from.x - to.x : 0, top: scrolls(overflowY) ? from.y - to.y : 0, behavior: "instant" });
    }
  }

  /** Returns a description of what the pointer would hit instead of an element. @param {Element} element @param {Point} point */
  const coverOf = (element, point) => playwright.expectHitTarget(point, playwright.retarget(element, "button-link")).hitTargetDescription;

  const hasTouchScreen = () => matchMedia("(pointer: coarse)").matches;

  /**
   * Waits until the pointer can reach an element, moves the mouse there unless a finger is used, and makes an attempt.
   * @param {Locator} locator
   * @param {{ touch?: boolean, atEnd?: boolean, hovering?: Locator }} options
   * @param {(element: Element, point: Point) => Promise<string | void> | string | void} [attempt]
   */
  const reach = (locator, { touch = hasTouchScreen(), atEnd, hovering }, attempt) => withOnly(locator, async (element) => {
    if (await playwright.checkElementStates(element, ["stable"])) return "it is moving";
    const point = pointOn(element, atEnd);
    const cover = coverOf(element, point);
    if (cover) {
      scrollTo(element);
      return `the pointer hits ${cover} instead`;
    }
    if (!touch) await send({ type: "mouseMoved", ...point });
    if (!locator().includes(element) || !isUsable(element)) return "it has changed";
    return isVisible(element) ? attempt?.(element, point) : "it is transparent";
  }, hovering);

  /**
   * Sends a press. If something has taken the element's place by then, the page does not receive it, and the obstacle is returned.
   * @param {Element} element @param {"mouse" | "tap"} kind @param {...object} inputs
   */
  async function sendTo(element, kind, ...inputs) {
    const interceptor = playwright.setupHitTargetInterceptor(element, kind);
    await send(...inputs);
    const cover = interceptor.stop().hitTargetDescription;
    return cover && `the press hit ${cover} instead`;
  }

  /** The elements that have received a real click since the last press began. */
  let clicked = [];
  /** @type {Element | undefined} The target of the current press, until a click arrives. */
  let aimedAt;

  /** Reports whether a layout shift during the press has put something else under the pointer. @param {MouseEvent} event */
  function isStray(event) {
    if (!aimedAt || event.composedPath().includes(aimedAt)) return false;
    const { left, right, top, bottom, width } = aimedAt.getBoundingClientRect();
    return width > 0 && (event.clientX < left || event.clientX >= right || event.clientY < top || event.clientY >= bottom);
  }

  window.addEventListener("click", (event) => {
    if (event.isTrusted && isStray(event)) {
      event.preventDefault();
      event.stopImmediatePropagation();
    }
    aimedAt = undefined;
    if (event.isTrusted) clicked.push(...event.composedPath());
    if (event.target.type === "file") event.preventDefault(); // no input reaches the system's file chooser, so tests answer in its place
  }, true);

  /** Clicks an element, or taps it on a touch screen. @param {Locator} locator */
  const click = (locator, { button = "left", times = 1, ...options } = {}) => {
    const touch = hasTouchScreen() && button === "left";
    return reach(locator, { touch, ...options }, async (element, point) => {
      const types = touch ? ["touchStart", "touchEnd"] : ["mousePressed", "mouseReleased"];
      const inputs = Array.from({ length: times }, (_, i) => types.map((type) => ({ type, button, clickCount: i + 1, ...point })));
      const target = playwright.retarget(element, "button-link");
      [clicked, aimedAt] = [[], target];
      const obstacle = await sendTo(element, touch ? "tap" : "mouse", ...inputs.flat());
      const clicks = !obstacle && button === "left";
      if (clicks) await takesEffect(() => clicked.length > 0 || !element.isConnected);
      aimedAt = undefined;
      if (!clicks) return obstacle;
      // A control that acts when the button goes down may be gone before the click.
      if (!clicked.includes(target) && locator().some(isUsable)) return "the press did not become a click on it";
    });
  };

  /**
   * Puts a finger on an element, and lifts it after a gesture.
   * @param {Locator} locator @param {(point: Point) => Promise<string | void>} gesture returns the obstacle, if there is one
   */
  const touch = (locator, gesture) => reach(locator, { touch: true }, async (element, point) => {
    const obstacle = (await sendTo(element, "tap", { type: "touchStart", ...point })) ?? (await gesture(point));
    await send({ type: "touchEnd" });
    return obstacle;
  });

  /** Presses a key where the focus is. @param {string} key @param {object} [modifiers] as in a KeyboardEvent */
  const key = (key, modifiers) => send({ type: "key", key, ...modifiers });

  /** Enters a text where the focus is. @param {string} text */
  const type = (text) => send({ type: "text", text });

  /**
   * Types over a field's selected text. If the page changes that text or moves the focus first, it receives nothing, and the obstacle is returned.
   * @param {HTMLInputElement} field @param {string} text
   */
  async function replaceSelection(field, text) {
    const selected = field.value;
    if (!text && !selected) return;
    let arrived;
    const guard = (event) => {
      arrived ??= event.target === field && field.value === selected;
      if (!arrived) event.preventDefault();
    };
    window.addEventListener("beforeinput", guard, true);
    await (text ? type(text) : key("Delete"));
    window.removeEventListener("beforeinput", guard, true);
    if (!arrived) return "it changed before the text arrived";
  }

  /** @param {Locator} locator */
  const hover = (locator) => reach(locator, {});

  /** Holds a finger on an element until something appears. @param {Locator} locator @param {string} appears a selector */
  const longPress = (locator, appears) => touch(locator, async () => {
    if (!(await takesEffect(() => find(appears)))) return `${appears} does not appear`; // scrolling can cancel a press
  });

  /** @param {Locator} locator @param {number} dx @param {number} dy */
  const swipe = (locator, dx, dy) => touch(locator, ({ x, y }) => send({ type: "touchMove", x: x + dx, y: y + dy }));

  /** Moves the focus to an element, unless it is inside already. @param {Locator} locator */
  const focus = (locator) => withOnly(locator, (element) => {
    if (!element.contains(document.activeElement)) element.focus();
    if (!element.contains(document.activeElement)) return "it does not take the focus";
  });

  /** Clicks a field unless it has the focus, and replaces its text. @param {Locator} locator @param {string} text */
  const fill = (locator, text) => withOnly(locator, async (field) => {
    const ready = field === document.activeElement && isVisible(field) && !coverOf(field, pointOn(field));
    if (!ready) await click(locator);
    if (field !== document.activeElement) return "it does not take the focus";
    if (!playwright.elementState(field, "editable").matches) return "it is read-only";
    if (playwright.fill(field, text) !== "needsinput") return; // it sets dates and times itself
    return replaceSelection(field, text);
  });

  /** Chooses an option. The open list belongs to the system, so Playwright sets the value. @param {Locator} locator @param {string} value */
  const select = (locator, value) => reach(locator, {}, (field) => {
    const result = playwright.selectOptions(field, [{ value }]);
    if (typeof result === "string") return result;
  });

  /** Makes an action wait until the page has settled, both before and after it. @param {(...args: any[]) => Promise<unknown>} action */
  const settling = (action) => async (...args) => {
    await globalThis.settled();
    await action(...args);
    return globalThis.settled();
  };

  const self = {
    /** Why the current action is waiting. */
    obstacle: "",
    /** Called by the Go side. @param {string} [error] */
    inputSent: (error) => acknowledge(error),
    until,
    hasTouchScreen,
    isVisible,
    visibleText,
    wholeText,
    all,
    find,
    locate,
    click: settling(click),
    key: settling(key),
    type: settling(type),
    hover: settling(hover),
    longPress: settling(longPress),
    swipe: settling(swipe),
    focus: settling(focus),
    fill: settling(fill),
    select: settling(select),
  };
  return self;
})();
