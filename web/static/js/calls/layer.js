// What calls add to every screen: the panel of the user's call, the calls that ring, and their announcements for screen readers.
import { html, useEffect, useState } from "../ui/view.js";
import { useChanges } from "../lib/observable.js";
import { letterOf } from "../shell/keyboard.js";
import { IncomingCalls } from "./incoming.js";
import { CallPanel } from "./panel.js";

/**
 * @typedef {object} Props
 * @property {import("../state/model.js").Model} model
 * @property {import("./requests.js").CallRequests} requests
 * @property {(path: string) => void} go
 * @property {(text: string) => void} announce
 */

/** A call never takes the focus, because a key that was meant for a message would answer it. Ctrl Shift H moves the focus there. */
function listenForShortcut() {
  const onKeyDown = (/** @type {KeyboardEvent} */ event) => {
    const command = (event.ctrlKey || event.metaKey) && event.shiftKey;
    if (!command || letterOf(event) !== "h") return;
    const button = [".call-incoming .call-go", ".call-mute", ".call button"].map((selector) => document.querySelector(selector)).find(Boolean);
    if (!(button instanceof HTMLElement)) return;
    event.preventDefault();
    button.focus();
  };
  addEventListener("keydown", onKeyDown);
  return () => removeEventListener("keydown", onKeyDown);
}

/** @param {Omit<Props, "announce">} props */
export function CallLayer({ model, requests, go }) {
  const [announcement, announce] = useState("");
  useChanges(requests, model.people);
  useEffect(listenForShortcut, []);
  const shared = { model, requests, go, announce };
  const request = requests.current;
  return html`<${IncomingCalls} ...${shared} />
    ${request && html`<${CallPanel} key=${request.serial} request=${request} ...${shared} />`}
    <p class="sr call-news" aria-live="polite">${announcement}</p>`;
}
