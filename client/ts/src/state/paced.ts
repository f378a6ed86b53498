import type { Timer } from "../retry.js";

/** Collects items. `flush` passes them on at once. */
export interface Paced<T> {
  add(items: T[]): void;
  flush(): void;
}

/** Passes items to `take` in batches: the first ones at once, and later ones after `pause` milliseconds. A pause of 0 turns batching off. */
export function paced<T>(take: (batch: T[]) => void, pause: () => number): Paced<T> {
  const waiting: T[] = [];
  let timer: Timer;
  const flush = () => {
    clearTimeout(timer);
    timer = waiting.length && pause() ? setTimeout(flush, pause()) : undefined;
    if (waiting.length) take(waiting.splice(0));
  };
  const add = (items: T[]) => {
    waiting.push(...items);
    if (!timer) flush();
  };
  return { add, flush };
}

/** Returns a function that passes the result of `read` to `take`, unless the result of a later call has arrived first. */
export function newestOf<T, A = void>(read: (argument: A) => Promise<T>, take: (result: T) => void): (argument: A) => Promise<void> {
  let asked = 0;
  let taken = 0;
  return async (argument) => {
    const turn = ++asked;
    const result = await read(argument);
    if (turn < taken) return;
    taken = turn;
    take(result);
  };
}
