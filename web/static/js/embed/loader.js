// The script tag that adds a chat to another site; see docs/guides/script-tag.md. It is served as /embed.js, and must stay below 5 KB, compressed.
//
// It creates a launcher and a frame, and passes the site's token to that frame. host.js describes their messages. It is a classic script on
// somebody else's page, so it imports nothing, and defines only window.chatnode and the element chatnode-chat.
(() => {
  const report = (/** @type {unknown} */ problem) => console.error("chatnode:", problem);
  const script = /** @type {HTMLScriptElement | null} */ (document.currentScript);
  if (!script) return report('embed.js needs a script tag of its own, without type="module"');
  const page = /** @type {Window & {chatnode?: object, chatnodeSession?: () => Promise<object>}} */ (window);
  const options = script.dataset;
  const source = options.node || script.src;
  if (!/^https?:\/\//i.test(source)) return report(`data-node is "${source}", but must be a URL such as https://chat.example.org`);
  const node = new URL(source).origin;
  const inline = !!options.target;
  const rememberFor = 30 * 86_400_000; // ms after the visitor has last opened the chat
  const noticeAfter = 4000; // ms from the frame's load event, which an error page fires too, until the visitor is told
  const retryAfter = 30_000; // ms until a frame that has not started is loaded again
  const small = "(max-width: 520px), (max-height: 480px)";
  const labels = allLanguages("embed.open");
  const unavailable = allLanguages("embed.unavailable");
  const side = { left: "left", right: "right" }[options.launcher] ?? "inset-inline-end";
  // The launcher's host has no box, so it takes no place in the site's grid, and the site's rules for all elements cannot move it.
  const css = `:host { all: initial; display: contents;
      --x: var(--chatnode-offset-x, 20px); --y: var(--chatnode-offset-y, 20px); --z: var(--chatnode-z-index, 2147483000) }
    [hidden] { display: none !important }
    iframe { display: block; width: 100%; height: 100%; border: 0; color-scheme: normal }
    button, .floating { position: fixed; ${side}: var(--x); z-index: var(--z); box-shadow: 0 2px 16px #0005 }
    button { z-index: calc(var(--z) + 1); bottom: var(--y); display: grid; place-items: center; width: 56px; height: 56px;
      padding: 0; cursor: pointer; border: 1px solid transparent; border-radius: 50%; outline-offset: 3px }
    svg { width: 28px; fill: none; stroke: currentColor; stroke-width: 1.6; stroke-linecap: round; stroke-linejoin: round }
    b { position: absolute; inset-block-start: -5px; inset-inline-end: -5px; min-width: 12px; padding: 0 5px; border-radius: 11px; background: #bc2826;
      color: #fff; font: 700 13px/22px system-ui, sans-serif }
    p { display: grid; place-items: center; height: 100%; margin: 0; color: CanvasText; font: 16px system-ui, sans-serif; text-align: center }
    .floating { --gap: 68px; bottom: calc(var(--y) + var(--gap)); width: 390px; height: min(660px, 100% - var(--y) - var(--gap) - 20px);
      border-radius: 16px; background: Canvas }
    button[hidden] ~ .floating { --gap: 0px }
    @media ${small} {
      .floating { top: var(--top, 0); left: 0; width: 100%; height: var(--height, 100%); border-radius: 0 }
      .ready[aria-expanded="true"] { display: none }
    }
    @media print { :host { display: none } }`;
  const icons = { closed: "M3 4h14v10H9l-4 3.5V14H3z", open: "M5 8l5 5 5-5" };

  const emit = (/** @type {string} */ name, /** @type {object} */ detail = {}) => dispatchEvent(new CustomEvent(`chatnode:${name}`, { detail }));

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

  /** Rejects with an error that has the route's `status`, if there is one. */
  async function fetchSession() {
    if (page.chatnodeSession) return page.chatnodeSession();
    const route = options.session;
    if (!route) throw new Error("the script tag needs data-session, the route of your server that returns a token");
    const request = (/** @type {RequestRedirect} */ redirect) => fetch(route, { method: "POST", redirect });
    const failure = (/** @type {string} */ problem, /** @type {number} */ status) => Object.assign(new Error(`POST ${route} ${problem}`), { status });
    // Many frameworks redirect to their sign-in page instead of returning 401.
    const signedOut = failure("redirects to a page", 401);
    const response = await request("follow").catch(async (error) => {
      // A redirect to another origin, such as an identity provider's, fails like an outage.
      throw (await request("manual")).type === "opaqueredirect" ? signedOut : error;
    });
    if (response.redirected && response.status === 405) throw signedOut; // the status 307 repeats the POST at the page
    if (!response.ok) throw failure(`returned the status ${response.status}`, response.status);
    return response.json().catch((error) => Promise.reject(response.redirected ? signedOut : error));
  }

  /** @param {Element} parent */
  function start(parent) {
    const host = parent.appendChild(document.createElement("chatnode-chat"));
    const root = host.attachShadow({ mode: "open" });
    host.append(document.createElement("span")); // never rendered; style sheets often hide what is :empty
    const sheet = new CSSStyleSheet(); // unlike a style element, the site's Content Security Policy allows it
    sheet.replaceSync(inline ? `${css} :host { display: block; height: 100% }` : css);
    root.adoptedStyleSheets = [sheet];
    const { language, color } = look();
    const translated = (/** @type {Record<string, string>} */ texts) => texts[language.toLowerCase().split("-")[0]] ?? texts.en;
    const label = translated(labels);
    const className = inline ? "" : "floating";
    const button = root.appendChild(document.createElement("button"));
    const svg = button.appendChild(document.createElementNS("http://www.w3.org/2000/svg", "svg"));
    const path = svg.appendChild(document.createElementNS("http://www.w3.org/2000/svg", "path"));
    const badge = button.appendChild(document.createElement("b"));
    const notice = root.appendChild(Object.assign(document.createElement("p"), { className, role: "alert", textContent: translated(unavailable) }));
    svg.setAttribute("viewBox", "0 0 20 20");
    button.style.cssText = `background: rgb(${color}); color: ${isLight(color.split(",").map(Number)) ? "#000" : "#fff"}`;
    /** @type {HTMLIFrameElement | undefined} */
    let frame;
    /** @type {"loading" | "failed" | "ready"} */
    let phase = "loading"; // of the frame
    /** @type {HTMLElement | undefined} */
    let opener; // gets the focus back if there is no launcher
    let timer = 0;
    let open = false;
    let status = { unread: 0, label: "" };

    const post = (/** @type {object} */ message) => frame?.contentWindow?.postMessage(message, node);
    const announce = () => post({ type: "open", open, focus: root.activeElement === frame, page: location.origin + location.pathname });
    const render = () => {
      const ready = phase === "ready"; // until then, the launcher is the only way to close the chat
      button.className = ready ? "ready" : "";
      button.hidden = inline || (options.launcher === "none" && (ready || !open));
      button.setAttribute("aria-expanded", String(open));
      button.setAttribute("aria-label", status.label || label);
      path.setAttribute("d", open ? icons.open : icons.closed);
      badge.hidden = open || !status.unread;
      badge.textContent = status.unread > 99 ? "99+" : String(status.unread);
      notice.hidden = !open || phase !== "failed";
      if (frame) frame.hidden = !open || phase === "failed";
    };
    const setPhase = (/** @type {typeof phase} */ next) => {
      clearTimeout(timer);
      phase = next;
      render();
    };
    const setStatus = (next = { unread: 0, label: "" }) => {
      const before = status.unread;
      status = next;
      render();
      if (status.unread !== before) emit("unread", { count: status.unread });
    };
    const fail = () => {
      report(`${node}/embed did not load; check that the node is up, that frame-src allows it, and that a copy of the script has data-node`);
      setPhase("failed");
      timer = setTimeout(() => host.isConnected && load(), retryAfter);
    };
    const unload = () => {
      frame?.remove();
      frame = undefined;
      setPhase("loading");
    };
    const load = () => {
      const [title, greeting, mode] = [options.title ?? "", options.greeting ?? "", options.mode ?? ""];
      const query = new URLSearchParams({ ...look(), origin: location.origin, title, greeting, mode, inline: inline ? "true" : "" });
      const onload = () => phase === "loading" && (timer = setTimeout(fail, noticeAfter));
      unload();
      frame = root.appendChild(Object.assign(document.createElement("iframe"), {
        src: `${node}/embed?${query}`, title: title || label, className, allow: "microphone; clipboard-write", onload,
      }));
      render();
    };
    const show = (/** @type {boolean} */ next, focus = true) => {
      const wasOpen = open;
      open = next || inline;
      if (open && !wasOpen) opener = /** @type {HTMLElement} */ (document.activeElement);
      if (open && (!frame || (!wasOpen && phase !== "ready"))) load(); // opening it tries again at once
      if (open) stored("localStorage", String(Date.now()));
      if (!inline) stored("sessionStorage", open ? "open" : "");
      render();
      if (focus) (open ? frame : button.hidden ? opener : button)?.focus();
      if (phase === "ready") announce(); // otherwise when the frame is ready
      if (open !== wasOpen) emit(open ? "open" : "close");
    };
    const reset = () => {
      unload();
      setStatus();
      stored("localStorage", "");
      show(false, false);
    };
    const answer = async () => {
      const asking = frame;
      const reply = await fetchSession().then((session) => ({ session }), (error) => ({ error: String(error), signedOut: [401, 403].includes(error?.status) }));
      if (frame === asking) post({ type: "session", ...reply });
    };
    const handlers = {
      ready() {
        setPhase("ready");
        announce();
      },
      reloading() {
        setPhase("loading");
        setStatus();
      },
      session: answer,
      status: setStatus,
      close: () => show(false),
      error: (/** @type {{message: string}} */ { message }) => report(message),
    };
    addEventListener("message", ({ source, origin, data }) => frame && source === frame.contentWindow && origin === node && handlers[data?.type]?.(data));
    // The user may have signed out while the page was in the back-forward cache.
    addEventListener("pageshow", ({ persisted }) => persisted && frame && load());
    // On a phone, the keyboard covers the page instead of making it smaller.
    const fit = () => {
      frame?.style.setProperty("--top", `${visualViewport?.offsetTop}px`);
      frame?.style.setProperty("--height", `${visualViewport?.height}px`);
    };
    for (const type of ["resize", "scroll"]) visualViewport?.addEventListener(type, fit);
    button.onclick = () => show(!open);
    Object.assign(host, { controls: { show, reset, state: () => ({ open, unread: status.unread }) } });

    // Without the focus, a chat that has scrolled out of view marks nothing as read.
    if (inline) new IntersectionObserver((seen) => (seen.at(-1)?.isIntersecting ? show(true, false) : frame?.blur())).observe(parent);
    else if (stored("sessionStorage") && !matchMedia(small).matches) show(true, false);
    else if (Date.now() - Number(stored("localStorage")) < rememberFor) load(); // for the unread count
    render();
  }

  /**
   * Defines window.chatnode. It finds the chats at every call, because they come and go in a page that replaces its body. An inline chat
   * precedes the launcher in the document, and so takes its calls while it exists.
   */
  function defineAPI() {
    const chats = () => [...document.querySelectorAll("chatnode-chat")].flatMap((/** @type {any} */ host) => host.controls ?? []);
    const state = () => chats()[0]?.state() ?? { open: false, unread: 0 };
    const show = (/** @type {boolean} */ open) => chats()[0]?.show(open);
    const resetHere = () => chats().forEach((chat) => chat.reset());
    const tabs = Object.assign(new BroadcastChannel(`chatnode reset ${node}`), { onmessage: resetHere });
    const reset = () => {
      resetHere();
      tabs.postMessage("reset");
    };
    page.chatnode = { open: () => show(true), close: () => show(false), toggle: () => show(!state().open), reset, state };
  }

  // Outside the body, the launcher survives libraries that replace the body on navigation. They also run this script again.
  function begin() {
    const parent = options.target ? document.querySelector(options.target) : document.documentElement;
    if (!parent) return report(`data-target is "${options.target}", but the page has no such element`);
    if (!customElements.get("chatnode-chat")) {
      customElements.define("chatnode-chat", class extends HTMLElement {}); // style sheets often hide what is not :defined
      defineAPI();
    }
    const existing = parent.querySelector(":scope > chatnode-chat");
    if (!existing?.shadowRoot) {
      existing?.remove(); // a copy from the library's page cache
      start(parent);
    }
    emit("ready");
  }
  if (document.readyState === "loading") document.addEventListener("DOMContentLoaded", begin);
  else begin();
})();
