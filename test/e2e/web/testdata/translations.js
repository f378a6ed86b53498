// Adds functions to person.js that operate a page in any language, and that find text which is not translated or does not fit.
// pseudolocale_test.go describes the format of a pseudo-translation.
{
  const { until, wholeText } = driver;

  /** Text that is the same in every language: user content, code and the server's log. */
  const verbatim = 'code, pre, kbd, .mono, [translate="no"], [lang="en"]';
  /** Latin text that may appear anywhere: IDs, hashes, URLs, product names and the names of keys. */
  const neutral =
    /\b(?:ann|bob|cas|dan|corp|meta|operator|[nx]\d[\w.]*|(?:key-)?[\da-f]{10,}|chatnode|Chrome|Linux|PDF|UTC|Ctrl|Shift|Esc|[A-Z])\b|https?:\S*/g;
  /** Containers that scroll horizontally by design. */
  const scrollers = ".con .wide, .con nav ul, .md-table, .tray ul";
  /** Lines that consist mostly of user content, and may therefore end in an ellipsis. */
  const truncatable = '.cut:is([dir], [translate="no"]), .cut:has([translate="no"], bdi), .who .cut';
  const attributes = ["aria-label", "aria-description", "aria-valuetext", "title", "placeholder", "alt"];

  const isVisible = (element) => element.checkVisibility() && !element.closest(".sr");
  const ownText = (element) => [...element.childNodes].map((node) => (node instanceof Text ? node.data : "\n")).join("");

  /** Returns the text of an element as one reads it. Children that are separate boxes or separate messages become line breaks. */
  function lineOf(element) {
    const flows = (child) => getComputedStyle(child).display === "inline" && !child.matches(".num, kbd") && !wholeText(child).includes("[");
    return [...element.childNodes].map((node) => (node instanceof Text || flows(node) ? wholeText(node) : "\n")).join("");
  }

  /** Returns an element's own visible strings and accessible names, each with its source. */
  function labelsOf(element) {
    const generated = ["::before", "::after"].map((pseudo) => [pseudo, getComputedStyle(element, pseudo).content.match(/^"(.*)"$/)?.[1]]);
    return [...attributes.map((name) => [name, element.getAttribute(name)]), ...generated].filter(([, text]) => text);
  }

  /** Parses a displayed string. `top` is the string with each outermost message replaced by §, and `nesting` lists the messages that contain others. */
  function parse(text) {
    const [codes, nesting] = [[], []];
    const innermost = /\[([^[\]]*)([А-я]{2})\]/;
    let top = text;
    for (let match = top.match(innermost); match; match = top.match(innermost)) {
      codes.push(match[2]);
      if (match[1].includes("§")) nesting.push(match[2]);
      top = top.replace(innermost, "§");
    }
    return { codes, nesting, top };
  }

  /** Reports whether a message shares a phrase with other text. A middle dot or a line break separates phrases, and a list is no phrase. */
  function isConcatenated(top) {
    const phrases = /^§(?:, §)+$/.test(top) ? [] : top.split(/[·\n]/);
    return phrases.some((phrase) => phrase.includes("§") && /[§\p{L}\p{N}]/u.test(phrase.replace("§", "")));
  }

  /** Returns the box that a line of text sticks out of, if any. */
  function overflowedBox(element, line) {
    const middle = (line.top + line.bottom) / 2;
    let scrollsDown = false;
    for (let box = element; box !== document.documentElement; box = box.parentElement) {
      const { display, position, overflowY } = getComputedStyle(box);
      if (box.matches(`${scrollers}, ${truncatable}`)) return null;
      if (display === "inline" || display === "contents") continue;
      scrollsDown ||= overflowY === "auto" || box.matches("body, .long");
      const { left, right, top, bottom } = box.getBoundingClientRect();
      if (line.left < left - 1 || line.right > right + 1 || (!scrollsDown && (middle < top || middle > bottom))) return box;
      if (position === "absolute" || position === "fixed") break;
    }
    return line.left < -1 || line.right > innerWidth + 1 ? document.documentElement : null;
  }

  const pen = new OffscreenCanvas(1, 1).getContext("2d");

  /** Returns the placeholder or the selected option of a field if the field is too narrow for it. */
  function clippedValue(field) {
    const text = field.selectedOptions?.[0]?.text ?? field.placeholder;
    const { fontSize, fontFamily, paddingLeft, paddingRight } = getComputedStyle(field);
    pen.font = `${fontSize} ${fontFamily}`;
    return text && pen.measureText(text).width > field.clientWidth - Number.parseFloat(paddingLeft) - Number.parseFloat(paddingRight) + 1 && text;
  }

  const nameOf = (element) => [element.localName, ...element.classList].join(".");

  /** Calls `report` for each text of an element that does not fit. */
  function checkFit(element, report) {
    const clipped = element.matches("input, select") && clippedValue(element);
    if (clipped) report("overflow", "field", clipped);
    const range = new Range();
    for (const node of element.childNodes) {
      if (!(node instanceof Text) || !/[\p{L}\p{N}]/u.test(node.data)) continue;
      range.selectNode(node);
      const box = [...range.getClientRects()].map((line) => overflowedBox(element, line)).find(Boolean);
      if (box) report("overflow", `outside ${nameOf(box)}`, node.data);
    }
  }

  /** Calls `report` for each text of an element that is untranslated or concatenated. Returns the codes of its messages. */
  function checkTranslation(element, containers, report) {
    const codes = [];
    for (const [source, text, line = text] of [["text", ownText(element), lineOf(element)], ...labelsOf(element)]) {
      if (!element.closest(verbatim) && /[A-Za-z]/.test(text.replace(neutral, ""))) report("untranslated", source, text);
      const parsed = parse(line);
      if (isConcatenated(parsed.top) || parsed.nesting.some((code) => !containers.includes(code))) report("concatenated", source, line);
      codes.push(...parsed.codes);
    }
    return codes;
  }

  /** Finds the visible elements in the topmost dialog, by selector or by a pattern for their text. Only the shortest matches of a pattern count. */
  function locate({ selector, pattern }) {
    const scope = [...document.querySelectorAll("dialog[open]")].at(-1) ?? document;
    const candidates = driver.all(selector).filter((element) => scope.contains(element));
    if (!pattern) return candidates.filter(driver.isVisible);
    const expression = new RegExp(pattern, "s");
    const textsOf = (element) => [element.getAttribute("aria-label") ?? "", expression.test(wholeText(element)) ? driver.visibleText(element) : ""];
    const matches = candidates
      .flatMap((element) => textsOf(element).filter((text) => expression.test(text)).map(({ length }) => ({ element, length })))
      .filter(({ element }) => driver.isVisible(element));
    const shortest = Math.min(...matches.map(({ length }) => length));
    return [...new Set(matches.filter(({ length }) => length === shortest).map(({ element }) => element))];
  }

  Object.assign(person, {
    async tap(target) {
      await driver.click(() => locate(target));
      return true;
    },
    async closeDialog() {
      const dialog = [...document.querySelectorAll("dialog[open]")].at(-1);
      await driver.key("Escape");
      return until(() => !dialog.isConnected);
    },
    // Waits for an element, and then checks the whole page. `containers` is null unless the page is in a pseudo-locale.
    async audit(target, containers) {
      await until(() => locate(target).length > 0);
      await settled();
      for (const animation of document.getAnimations()) if (Number.isFinite(animation.effect.getComputedTiming().endTime)) animation.finish();
      const [findings, codes] = [[], []];
      for (const element of document.querySelectorAll("head title, body *:not(noscript, path, g, .signs *)")) {
        const where = `${nameOf(element.parentElement)} > ${nameOf(element)}`;
        const report = (kind, source, text) => findings.push({ kind, where: `${where}, ${source}`, text: text.trim() });
        if (containers) codes.push(...checkTranslation(element, containers, report));
        if (isVisible(element)) checkFit(element, report);
      }
      return { findings, codes: [...new Set(codes)] };
    },
  });
}
