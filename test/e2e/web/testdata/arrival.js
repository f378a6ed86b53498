// Notes when a page shows something for the first time, in ms since it was asked for.
globalThis.arrival = {};
(function look() {
  const now = performance.now();
  const parts = { list: ".conv", message: ".log .msg", live: '[data-history="verified"]' };
  for (const [part, selector] of Object.entries(parts)) {
    if (!(part in arrival) && document.querySelector(selector)) arrival[part] = now;
  }
  const [paint] = performance.getEntriesByName("first-paint");
  if (paint) arrival.paint = paint.startTime;
  if (Object.keys(arrival).length < 4) requestAnimationFrame(look);
})();
