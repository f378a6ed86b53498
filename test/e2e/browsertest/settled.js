// Tracks the work that a page has begun, and tells when the page has settled: no request, connection attempt, import, style sheet or
// IndexedDB transaction is pending, and the result has been rendered. Timers and uploads do not count.
//
// The script sees only the work that begins after it has run. A test that holds a request back wraps the functions that are installed
// here, so that request is not pending until the test releases it.
globalThis.settled ??= (() => {
  "use strict"; // otherwise, Firefox would call fetch on the global object of its WebDriver script
  /** How long to wait for work that may never end, for example because the test has suspended the server. */
  const stalledAfterMs = 3000;

  const startTimer = window.setTimeout.bind(window); // tests replace it
  /** @type {Set<Promise<unknown>>} */
  const pending = new Set();

  /** @template T @param {Promise<T>} work @returns {Promise<T>} */
  function track(work) {
    const ended = work.then(() => pending.delete(ended), () => pending.delete(ended));
    pending.add(ended);
    return work.then((value) => value); // a new promise, so that a rejection which the page ignores is still reported
  }

  /** Resolves at the first of these events. @param {EventTarget} target @param {...string} types */
  const firstOf = (target, ...types) => new Promise((done) => types.forEach((type) => target.addEventListener(type, done, { once: true })));

  /** Replaces a method with one that passes its result, its receiver and its arguments to `observe`, and returns what that returns. */
  function wrap(owner, name, observe) {
    const original = owner[name];
    owner[name] = function (...args) {
      return observe(original.apply(this, args), this, args);
    };
  }

  /** Returns a function that tracks its argument until one of these events, and returns it. @param {...string} types */
  const trackUntil = (...types) => (target) => {
    void track(firstOf(target, ...types));
    return target;
  };

  /** Returns the `ref` of each request or response in a WebSocket frame. @param {unknown} frame @returns {number[]} */
  function refsOf(frame) {
    try {
      return [JSON.parse(String(frame))].flat().map(({ ref }) => ref).filter(Boolean);
    } catch {
      return []; // not the JSON protocol
    }
  }

  /** Resolves when all these requests have a response, or the connection has closed. @param {WebSocket} socket @param {number[]} refs */
  async function responses(socket, refs) {
    const unanswered = new Set(refs);
    const listening = new AbortController();
    await new Promise((done) => {
      socket.addEventListener("close", done, { signal: listening.signal });
      socket.addEventListener("message", ({ data }) => {
        for (const ref of refsOf(data)) unanswered.delete(ref);
        if (unanswered.size === 0) done();
      }, { signal: listening.signal });
    });
    listening.abort();
  }

  window.onimport = (module) => void track(module).catch(() => {}); // see reportImports in web/bundle
  wrap(window, "fetch", track);
  for (const reader of ["arrayBuffer", "blob", "json", "text"]) wrap(window.Response.prototype, reader, track);
  wrap(window.IDBFactory.prototype, "open", trackUntil("success", "error", "blocked"));
  wrap(window.IDBDatabase.prototype, "transaction", trackUntil("complete", "abort"));
  wrap(window.WebSocket.prototype, "send", (_, socket, [frame]) => {
    const refs = refsOf(frame);
    if (refs.length > 0 && socket.readyState === socket.OPEN) void track(responses(socket, refs));
  });
  window.WebSocket = new Proxy(window.WebSocket, { construct: (...args) => trackUntil("open", "close")(Reflect.construct(...args)) });

  /** The pages render in a microtask, and run effects in the next task. */
  async function rendered() {
    await Promise.resolve();
    await new Promise((done) => startTimer(done));
  }

  /** A style sheet that has failed to load looks like one that is still loading, so each is tracked only once. */
  const trackedStyles = new WeakSet();

  function isBusy() {
    for (const link of document.querySelectorAll("link[rel=stylesheet]")) {
      if (!link.sheet && !trackedStyles.has(link)) trackedStyles.add(trackUntil("load", "error")(link));
    }
    return pending.size > 0;
  }

  /** Waits until the page has settled or is about to be replaced. Work that stalls is given up, so it delays only one call. */
  return async function settled() {
    const waiting = new AbortController();
    const interrupted = new Promise((done) => {
      const timer = startTimer(() => {
        console.info(`the test stops waiting for ${pending.size} pending operations`); // a failed test keeps the console
        pending.clear();
        done();
      }, stalledAfterMs);
      waiting.signal.onabort = () => clearTimeout(timer);
      // Listening for beforeunload would work in more browsers, but slows all tests down.
      window.navigation?.addEventListener("navigate", ({ destination }) => destination.sameDocument || done(), { signal: waiting.signal });
    });
    const idle = async () => {
      await rendered();
      while (!waiting.signal.aborted && isBusy()) {
        await Promise.all(pending);
        await rendered();
      }
    };
    await Promise.race([idle(), interrupted]);
    waiting.abort();
    return true;
  };
})();
