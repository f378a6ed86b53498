import { useLayoutEffect } from "../ui/view.js";

/**
 * Adds keyboard navigation to the conversation list and its search results.
 * @param {{list: {current: HTMLElement}, query: string, setQuery: (query: string) => void}} props
 */
export function ListKeys({ list, query, setQuery }) {
  useLayoutEffect(() => {
    const element = list.current;
    const listed = () => /** @type {any[]} */ ([...element.querySelectorAll(".conv, .fold:enabled, .finder button")]);
    const settled = new MutationObserver(() => openFirst());
    const openFirst = () => {
      if (element.querySelector("[data-unsettled]")) return settled.observe(element, { subtree: true, attributeFilter: ["data-unsettled"] });
      settled.disconnect();
      listed().find((item) => !item.closest(".hints"))?.click();
    };
    const onKeyDown = (event) => {
      const items = listed();
      const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
      if (event.key === "Enter" && event.target.matches(".seek input") && query.trim()) openFirst();
      else if (event.key === "Escape" && query) setQuery("");
      else if (step && !event.altKey) (items[items.indexOf(document.activeElement) + step] ?? event.target).focus();
      else return;
      event.preventDefault();
    };
    element.addEventListener("keydown", onKeyDown);
    return () => {
      settled.disconnect();
      element.removeEventListener("keydown", onKeyDown);
    };
  }, [query]);
  return null;
}
