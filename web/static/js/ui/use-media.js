import { useLayoutEffect, useState } from "./view.js";

/** Returns whether a media query matches, and renders the component again when that changes. @param {MediaQueryList} query */
export function useMedia(query) {
  const [, setMatches] = useState(query.matches);
  useLayoutEffect(() => {
    const update = () => setMatches(query.matches);
    query.addEventListener("change", update);
    return () => query.removeEventListener("change", update);
  }, [query]);
  return query.matches;
}
