// What a visitor sees around the messages of their ticket.
import { html } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { useChanges } from "../lib/observable.js";
import { lazy } from "../ui/lazy.js";
import { options } from "./host.js";

const EmailOffer = lazy(() => import("./email-offer.js"), "EmailOffer", "never");

export const Greeting = () => html`<div class="void begin greeting"><p dir="auto">${options.greeting || t("embed.greeting")}</p></div>`;

/** @param {{room: import("./room.js").EmbeddedRoom, page: string}} props */
export function TicketNotices({ room, page }) {
  useChanges(room);
  const offersEmail = room.client.has("visitor_email") && room.asGuest && room.can?.includes("email") && room.row.msg_no > 0 && room.mayPost;
  return html`<div role="status">${room.closed && room.mayPost && html`<p class="ticket-notice soft">${t("embed.closed")}</p>`}</div>
    ${offersEmail && html`<${EmailOffer} room=${room} page=${page} />`}`;
}
