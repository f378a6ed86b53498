// Lists the conversations of a guest, so that an administrator can review them.
import { html, useEffect, useState } from "../ui/view.js";
import { errorText } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { channelURL } from "./components.js";
import { withQuery } from "./paging.js";

/** @param {string[] | undefined} convs @param {string[]} [defaults] those to mark as default channels @param {() => void} [onOpen] */
export const channelLinks = (convs, defaults = [], onOpen = undefined) =>
  convs?.map((conv) => html`<div><a href=${channelURL(conv)} dir="ltr" onClick=${onOpen}>${conv}</a>
    ${defaults.includes(conv) && html`<small class="guest-tag">${t("consoleChannels.defaultChannel")}</small>`}</div>`) ?? "–";

/** @param {{call: Function, user: string, onOpen: () => void}} props */
export function GuestChannels({ call, user, onOpen }) {
  const [shown, setShown] = useState(/** @type {unknown} */ ("…"));
  const read = async () => {
    /** @type {{users: {user: string, conversations?: string[], default_channels?: string[]}[]}} */
    const { users } = await call("GET", withQuery("users", { filter: "guests", q: user, limit: 1 }));
    const guest = users.find((u) => u.user === user);
    return channelLinks(guest?.conversations, guest?.default_channels, onOpen);
  };
  useEffect(() => void read().catch(errorText).then(setShown), [user]);
  return shown;
}
