// What details, cards and settings say about private conversations.
import { html, useEffect, useState } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { shortName } from "../people/names.js";
import { Icon } from "../ui/icons.js";
import { Code, useSealed } from "./components.js";
import { unreviewed } from "./error-messages.js";

/** @import { Model } from "../state/model.js" */

/** @param {{model: Model, room: import("../state/room.js").Room}} props */
export function About({ model, room }) {
  const visible = room.direct ? t("encryption.visibleInDirect") : t("encryption.visibleInGroup");
  return html`<p class="note calm"><${Icon} name="lock" />
    <span><b>${t("encryption.aboutTitle")}</b> <span>${visible}</span> <span>${unreviewed}</span></span></p>
    ${room.direct && !room.saved && html`<${PersonCode} model=${model} user=${room.other} />`}`;
}

/** Shows a user's safety number. It is collapsed, because comparing it is optional. @param {{model: Model, user: string}} props */
export function PersonCode({ model, user }) {
  const sealed = useSealed(model);
  const [open, setOpen] = useState(false);
  const [code, setCode] = useState(""); // "-" where there is none
  useEffect(() => void (open && sealed?.codeOf(user).then((found) => setCode(found ?? "-"), () => setCode("-"))), [open, sealed, user, sealed?.devices.length]);
  const own = user === model.me;
  const name = shortName(model.people.name(user));
  const text = own ? t("encryption.ownSafetyNumberHint") : t("encryption.safetyNumberHint", { name });
  return html`<details class="personal" onToggle=${({ target }) => setOpen(target.open)}>
    <summary>${own ? t("encryption.safetyNumber") : t("encryption.safetyNumberOf", { name })}</summary>
    ${code === "-" ? html`<p class="soft small">${t("encryption.noSafetyNumber")}</p>` : code && html`<${Code} groups=${code.split(" ")} />
      <p class="soft small">${text}</p>`}</details>`;
}
