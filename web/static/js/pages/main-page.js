// The pages that take the place of a conversation, or stand beside the one that was opened from them.
import { html } from "../ui/view.js";
import { useChanges } from "../lib/observable.js";
import { here, identityOf, origin } from "../shell/place.js";
import { MentionsPage } from "./mentions-page.js";
import { SearchPage } from "./search-page.js";
import { ThreadsPage } from "./threads-page.js";
import { UnreadPage } from "./unread-page.js";

const pages = { mentions: MentionsPage, search: SearchPage, threads: ThreadsPage, unread: UnreadPage };

/** Renders the page that the address names. @param {Omit<import("./page.js").PageProps, "open" | "selected">} props */
export function MainPage({ model, place, go, tell }) {
  useChanges(model, model.people, model.status);
  const { item: selected } = origin();
  const open = (/** @type {string} */ address, /** @type {string} */ item) => go(address, { from: origin().from || here(), item, first: true });
  return html`<${pages[place.view]} key=${identityOf(place)} ...${{ model, place, go, tell, open, selected }} />`;
}
