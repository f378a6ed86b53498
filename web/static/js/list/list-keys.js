import { useLayoutEffect } from "../ui/view.js";

/**
 * Adds keyboard navigation to the conversation list and its search results.
 * @param {{list: {current: HTMLElement}, query: string, setQuery: (query: string) => void}} props
 */
export function ListKeys({ list, query, setQuery }) {
  useLayoutEffect(() => {
    const element = list.current;
    const onKeyDown = (event) => {
      const items = /** @type {any[]} */ ([...element.querySelectorAll(".conv, .finder button")]);
      const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
      if (event.key === "Enter" && event.target.matches(".seek input") && query.trim()) items.find((item) => !item.closest(".hints"))?.click();
      else if (event.key === "Escape" && query) setQuery("");
      else if (step && !event.altKey) (items[items.indexOf(document.activeElement) + step] ?? event.target).focus();
      else return;
      event.preventDefault();
    };
    element.addEventListener("keydown", onKeyDown);
    return () => element.removeEventListener("keydown", onKeyDown);
  }, [query]);
  return null;
}
