// The script tag that adds a chat to another site; see docs/guides/script-tag.md. It is served as /embed.js, and must stay below 5 KB, compressed.
//
// It creates a launcher and a frame, and passes the site's token to that frame. host.js describes their messages. It is a classic script on
// somebody else's page, so it imports nothing, and defines only window.chatnode.
(() => {
  const script = /** @type {HTMLScriptElement} */ (document.currentScript);
  const page = /** @type {Window & {chatnode?: object, chatnodeSession?: () => Promise<object>}} */ (window);
  const options = script.dataset;
  const node = new URL(script.src).origin;
  const inline = !!options.target;
  const rememberFor = 30 * 86_400_000; // ms after the visitor has last opened the chat
  const small = "(max-width: 520px), (max-height: 480px)";
  const labels = allLanguages("embed.open");
  const css = `:host { all: initial }
    [hidden] { display: none !important }
    iframe { display: block; width: 100%; height: 100%; border: 0; color-scheme: normal }
    button, .floating { position: fixed; z-index: 2147483000; box-shadow: 0 2px 16px #0005 }
    button { z-index: 2147483001; inset-block-end: 20px; inset-inline-end: 20px; display: grid; place-items: center; width: 56px; height: 56px;
      padding: 0; cursor: pointer; border: 1px solid transparent; border-radius: 50%; outline-offset: 3px }
    svg { width: 28px; fill: none; stroke: currentColor; stroke-width: 1.6; stroke-linecap: round; stroke-linejoin: round }
    b { position: absolute; inset-block-start: -5px; inset-inline-end: -5px; min-width: 12px; padding: 0 5px; border-radius: 11px; background: #bc2826;
      color: #fff; font: 700 13px/22px system-ui, sans-serif }
    .floating { inset-block-end: 88px; inset-inline-end: 20px; width: 390px; height: min(660px, 100% - 108px); border-radius: 16px; background: Canvas }
    @media ${small} {
      .floating { top: var(--top, 0); left: 0; width: 100%; height: var(--height, 100%); border-radius: 0 }
      .ready[aria-expanded="true"] { display: none }
    }
    @media print { :host { display: none } }`;
  const icons = { closed: "M3 4h14v10H9l-4 3.5V14H3z", open: "M5 8l5 5 5-5" };

  const report = (/** @type {unknown} */ problem) => console.error("chatnode:", problem);

  /** Reads or writes the site's storage, which a browser may block. @param {"localStorage" | "sessionStorage"} area @param {string} [value] */
  function stored(area, value) {
    try {
      if (value !== undefined) page[area].setItem(`chatnode ${node}`, value);
      return page[area].getItem(`chatnode ${node}`);
    } catch {
      return null;
    }
  }

  /** Returns any CSS color as [red, green, blue], or undefined if it is invalid or mostly transparent. @param {string} color */
  function channelsOf(color) {
    const context = /** @type {CanvasRenderingContext2D} */ (document.createElement("canvas").getContext("2d"));
    context.fillStyle = "transparent";
    context.fillStyle = color;
    context.fillRect(0, 0, 1, 1);
    const [red, green, blue, alpha] = context.getImageData(0, 0, 1, 1).data;
    return alpha > 127 ? [red, green, blue] : undefined;
  }

  /** @param {number[]} channels */
  const isLight = ([red, green, blue]) => 0.2126 * (red / 255) ** 2.2 + 0.7152 * (green / 255) ** 2.2 + 0.0722 * (blue / 255) ** 2.2 > 0.175;

  /** Returns the site's language, color and theme, unless the script tag sets them. */
  function look() {
    const body = getComputedStyle(document.body);
    const tint = channelsOf(document.querySelector("meta[name=theme-color]")?.getAttribute("content") ?? "");
    const colorful = tint && Math.max(...tint) - Math.min(...tint) > 32 ? tint : undefined; // many sites set white or black there
    const color = channelsOf(options.color ?? "") ?? channelsOf(body.accentColor) ?? colorful ?? [29, 79, 176];
    const background = channelsOf(body.backgroundColor) ?? channelsOf(getComputedStyle(document.documentElement).backgroundColor);
    const dark = background ? !isLight(background) : isLight(channelsOf(body.color) ?? [0, 0, 0]);
    const language = options.language || document.documentElement.lang || navigator.language;
    return { language, color: color.join(), theme: options.theme ?? (dark ? "dark" : "light") };
  }

  async function fetchSession() {
    if (page.chatnodeSession) return page.chatnodeSession();
    if (!options.session) throw new Error("the script tag needs data-session, the route of your server that returns a token");
    const response = await fetch(options.session, { method: "POST" });
    if (!response.ok) throw new Error(`POST ${options.session} returned the status ${response.status}`);
    return response.json();
  }

  /** @param {Element} parent */
  function start(parent) {
    const host = parent.appendChild(document.createElement("chatnode-chat"));
    const root = host.attachShadow({ mode: "open" });
    const sheet = new CSSStyleSheet(); // unlike a style element, the site's Content Security Policy allows it
    sheet.replaceSync(inline ? `${css} :host { display: block; height: 100% }` : css);
    root.adoptedStyleSheets = [sheet];
    const { language, color } = look();
    const label = labels[language.toLowerCase().split("-")[0]] ?? labels.en;
    const button = root.appendChild(document.createElement("button"));
    const svg = button.appendChild(document.createElementNS("http://www.w3.org/2000/svg", "svg"));
    const path = svg.appendChild(document.createElementNS("http://www.w3.org/2000/svg", "path"));
    const badge = button.appendChild(document.createElement("b"));
    svg.setAttribute("viewBox", "0 0 20 20");
    button.hidden = inline;
    button.style.cssText = `background: rgb(${color}); color: ${isLight(color.split(",").map(Number)) ? "#000" : "#fff"}`;
    /** @type {HTMLIFrameElement | undefined} */
    let frame;
    let open = false;
    let status = { unread: 0, label: "" };

    const post = (/** @type {object} */ message) => frame?.contentWindow?.postMessage(message, node);
    const announce = () => post({ type: "open", open, focus: root.activeElement === frame });
    const render = () => {
      button.setAttribute("aria-expanded", String(open));
      button.setAttribute("aria-label", status.label || label);
      path.setAttribute("d", open ? icons.open : icons.closed);
      badge.hidden = open || !status.unread;
      badge.textContent = status.unread > 99 ? "99+" : String(status.unread);
      if (frame) frame.hidden = !open;
    };
    const load = () => {
      const query = new URLSearchParams({ ...look(), origin: location.origin, title: options.title ?? "", inline: inline ? "true" : "" });
      frame ??= root.appendChild(Object.assign(document.createElement("iframe"), {
        src: `${node}/embed?${query}`, title: options.title || label, className: inline ? "" : "floating", allow: "microphone; clipboard-write",
      }));
    };
    const unload = () => {
      frame?.remove();
      frame = undefined;
      button.className = "";
    };
    const show = (/** @type {boolean} */ next, focus = true) => {
      open = next || inline;
      if (!open && !button.className) unload(); // it has not loaded, so the next press tries again
      if (open) load();
      if (open) stored("localStorage", String(Date.now()));
      if (!inline) stored("sessionStorage", open ? "open" : "");
      render();
      if (focus) (open ? frame : button)?.focus();
      if (button.className) announce(); // otherwise when the frame is ready
    };
    const reset = () => {
      unload();
      status = { unread: 0, label: "" };
      stored("localStorage", "");
      show(false, false);
    };
    const answer = async () => {
      const asking = frame;
      const reply = await fetchSession().then((session) => ({ session }), (error) => ({ error: String(error) }));
      if (frame === asking) post({ type: "session", ...reply });
    };
    const handlers = {
      ready() {
        button.className = "ready"; // until then, it is the only way to close the frame on a phone
        announce();
      },
      reloading: () => (button.className = ""),
      session: answer,
      status(/** @type {typeof status} */ next) {
        status = next;
        render();
      },
      close: () => show(false),
      error: (/** @type {{message: string}} */ { message }) => report(message),
    };
    addEventListener("message", ({ source, origin, data }) => frame && source === frame.contentWindow && origin === node && handlers[data?.type]?.(data));
    // On a phone, the keyboard covers the page instead of making it smaller.
    const fit = () => {
      frame?.style.setProperty("--top", `${visualViewport?.offsetTop}px`);
      frame?.style.setProperty("--height", `${visualViewport?.height}px`);
    };
    for (const type of ["resize", "scroll"]) visualViewport?.addEventListener(type, fit);
    button.onclick = () => show(!open);
    page.chatnode = { open: () => show(true), close: () => show(false), reset };

    // Without the focus, a chat that has scrolled out of view marks nothing as read.
    if (inline) new IntersectionObserver((seen) => (seen.at(-1)?.isIntersecting ? show(true, false) : frame?.blur())).observe(parent);
    else if (stored("sessionStorage") && !matchMedia(small).matches) show(true, false);
    else if (Date.now() - Number(stored("localStorage")) < rememberFor) load(); // for the unread count
    render();
  }

  // Outside the body, the launcher survives libraries that replace the body on navigation. They also run this script again.
  function begin() {
    const parent = options.target ? document.querySelector(options.target) : document.documentElement;
    if (!parent) report(`data-target is "${options.target}", but the page has no such element`);
    else if (!parent.querySelector(":scope > chatnode-chat")?.shadowRoot) start(parent);
  }
  if (document.readyState === "loading") document.addEventListener("DOMContentLoaded", begin);
  else begin();
})();
