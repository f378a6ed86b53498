import { useLayoutEffect, useState } from "../ui/view.js";

export { Observable } from "../../sdk/state/observable.js";

// Draws the calling component again whenever one of these changes.
export function useChanges(...things) {
  const [, draw] = useState(null);
  useLayoutEffect(() => {
    const ends = things.map((thing) => thing?.listen(() => draw({})));
    return () => ends.forEach((end) => end?.());
  }, things);
}

// Makes a function that hands `take` what `read` gives, unless the answer to a later call has come first.
export function newestOf(read, take) {
  let asked = 0;
  let taken = 0;
  return async () => {
    const turn = ++asked;
    const answer = await read();
    if (turn < taken) return;
    taken = turn;
    take(answer);
  };
}
