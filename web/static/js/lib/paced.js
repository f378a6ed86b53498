/**
 * Returns a function that hands its arguments to `take` in batches: the first ones at once, and later ones after a pause. Its method
 * `flush` ends the pause.
 * @param {(batch: any[]) => void} take @param {() => number} pause in ms; 0 turns batching off
 */
export function paced(take, pause) {
  const waiting = [];
  let timer;
  const flush = () => {
    clearTimeout(timer);
    timer = waiting.length && pause() && setTimeout(flush, pause());
    if (waiting.length) take(waiting.splice(0));
  };
  const add = (...items) => {
    waiting.push(...items);
    if (!timer) flush();
  };
  return Object.assign(add, { flush });
}
