// Lets a visitor ask for the answers by email, if the site's token has the permission `email`.
import { html, useEffect, useState } from "../ui/view.js";
import { catalog, rich, t } from "../i18n/translate.js";
import { FormDialog } from "../ui/dialog.js";
import { Field } from "../ui/field.js";

/** @param {{room: import("./room.js").EmbeddedRoom, page: string}} props `page` is the URL to which the emails lead back */
export function EmailOffer({ room: { client, id }, page }) {
  const path = `/v1/conversations/${encodeURIComponent(id)}/email`;
  const [confirmed, setConfirmed] = useState("");
  const [requested, setRequested] = useState("");
  const [typed, setTyped] = useState(/** @type {string | null} */ (null)); // while the dialog is open
  useEffect(() => {
    const read = () => document.hidden || client.http("GET", path).then(({ address }) => setConfirmed(address), () => {}); // the offer works without it
    read();
    document.addEventListener("visibilitychange", read); // the visitor confirms the address in another tab
    return () => document.removeEventListener("visibilitychange", read);
  }, [path]);
  const request = async () => {
    const to = typed.trim().toLowerCase();
    await client.http("POST", path, { to, page, locale: catalog.language });
    setRequested(to);
  };
  const address = requested || confirmed;
  const values = { address: html`<bdi>${address}</bdi>` };
  const state = address === confirmed ? rich("embed.emailConfirmed", values) : rich("embed.emailSent", values);
  return html`<p class="ticket-notice soft"><span role="status">${address && state}</span>
      <button class="btn bare s" aria-haspopup="dialog" onClick=${() => setTyped(address)}>
        ${address ? t("embed.emailChange") : t("embed.emailOffer")}</button></p>
    ${typed !== null && html`<${FormDialog} title=${t("embed.emailOffer")} button=${t("embed.emailSend")} run=${request} onClose=${() => setTyped(null)}>
      <p>${t("embed.emailHint")}</p>
      <${Field} id="visitor-email" label=${t("embed.emailAddress")} type="email" autocomplete="email" dir="ltr" required autofocus value=${typed}
        onInput=${({ target }) => setTyped(target.value)} /><//>`}`;
}
