// Avatars and the state of messages.
import { html, pure } from "./view.js";
import { colorOf, hash, initials } from "../../sdk/messages/avatars.js";
import { t } from "../i18n/translate.js";
import { quarter } from "./identicon.js";

// The state of an own message. Read differs from delivered in weight as well as in colour.
export const DeliveryStatus = pure(({ state }) => {
  const label = {
    sending: t("delivery.sending"),
    waiting: t("delivery.waiting"),
    sent: t("delivery.sent"),
    delivered: t("delivery.delivered"),
    read: t("delivery.read"),
    failed: t("delivery.failed"),
  }[state];
  const d =
    {
      sent: "M4 8.8 7.3 12l6.2-7.2",
      delivered: "M1.5 8.8 4.8 12 11 4.8M8.6 11.7l.3.3 6.2-7.2",
      read: "M1.5 8.8 4.8 12 11 4.8M8.6 11.7l.3.3 6.2-7.2",
      failed: "M9 4v5M9 12h.01",
    }[state] ?? "M9 13.5a5.5 5.5 0 1 0 0-11 5.5 5.5 0 0 0 0 11zM9 5v3l2 1.5";
  return html`<svg class="ticks ${state}" viewBox="0 0 17 16" role="img" aria-label=${label}><path d=${d} /></svg>`;
});

// Quarter tiles in rows, one for each digit.
export const quarters = (digits, across) =>
  digits.map(quarter).map(({ d, turn }, i) => html`<path d=${d} transform="translate(${(i % across) * 10} ${Math.floor(i / across) * 10})${turn}" />`);

const mirrors = ["1 0 0 1 0 0", "-1 0 0 1 40 0", "1 0 0 -1 0 40", "-1 0 0 -1 40 40"];

const Tile = pure((/** @type {{id: string}} */ { id }) => {
  const corner = quarters([4, 8, 12, 16].map((shift) => (hash(id) >>> shift) & 15), 2);
  return html`<svg viewBox="-3 -3 46 46">${mirrors.map((matrix) => html`<g transform="matrix(${matrix})">${corner}</g>`)}</svg>`;
});

/** @type {(id: string, room: boolean) => unknown} */
let pictureOf = () => null;

/** Has all faces and tiles covered by the pictures that a function draws. @param {typeof pictureOf} draw */
export const showPictures = (draw) => (pictureOf = draw);

// People are round with initials; rooms are square with a tile that is mirrored twice. With `opens` a press shows the person's card.
export function Avatar({ id, name, room, size = "", presence, opens }) {
  const glaze = `g${colorOf(id)}`;
  if (room) return html`<span class="face room ${size} ${glaze}" aria-hidden="true"><${Tile} id=${id} />${pictureOf(id, true)}</span>`;
  return html`<span class="face ${size} ${glaze}" aria-hidden="true" translate="no" data-user=${opens && id}>
    ${initials(name)}${pictureOf(id, false)}${presence && html`<span class="dot ${presence}"></span>`}</span>`;
}
