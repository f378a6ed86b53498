// How the pages look on this device. The frame on another site takes its look from its address.
import { embedded } from "../lib/embedded.js";

const key = "chatnode look";
// An empty language follows the browser, and an empty message layout the workspace.
const standard = { theme: "system", density: "normal", messages: "", language: "", workspace: { name: "", logo: "" } };
let usualMessages = "bubbles";

export function appearance() {
  try {
    return { ...standard, ...(embedded ? Object.fromEntries(new URLSearchParams(location.search)) : JSON.parse(localStorage.getItem(key) ?? "{}")) };
  } catch {
    return standard; // nothing may be stored here, or it is not ours
  }
}

export function setAppearance(change) {
  const next = { ...appearance(), ...change };
  try {
    if (!embedded) localStorage.setItem(key, JSON.stringify(next));
  } catch {
    // It lasts as long as the page.
  }
  apply(next);
  return next;
}

function apply({ theme, density, messages }) {
  const { dataset } = document.documentElement;
  dataset.theme = theme;
  dataset.density = density;
  dataset.messages = messages || usualMessages;
}

/** Returns "bubbles", "rows" or "compact". */
export const messageLayout = () => document.documentElement.dataset.messages;

/** Chooses the message layout for a user who has not. @param {boolean} hasChannels whether the workspace has channels */
export function suggestMessageLayout(hasChannels) {
  usualMessages = hasChannels ? "rows" : "bubbles";
  apply(appearance());
}

apply(appearance());

// The keyboard of an iPhone covers the page and pushes it up, where others make it smaller.
const viewport = window.visualViewport;
viewport?.addEventListener("resize", () => {
  const root = document.documentElement;
  const covered = viewport.scale < 1.01 && viewport.height < root.clientHeight - 1;
  root.style.setProperty("--visible", covered ? `${viewport.height}px` : "");
  if (covered && !document.querySelector("dialog, .con, .enter")) scrollTo(0, 0); // those do not shrink
});
