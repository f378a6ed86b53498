import { html, useEffect, useState } from "../ui/view.js";
import { inviteByEmail } from "../../sdk/email.js";
import { randomHex } from "../../sdk/ids.js";
import { listInviteLinks, revokeInviteLink } from "../../sdk/moderation.js";
import { copy } from "../../sdk/clipboard.js";
import { roleForNewMembers } from "../details/roles.js";
import { errorText } from "../i18n/error-text.js";
import { rich, t } from "../i18n/translate.js";
import { dateAndTime } from "../lib/date-time.js";
import { newestOf } from "../../sdk/state/paced.js";
import { useChanges } from "../lib/observable.js";
import { Dialog } from "../ui/dialog.js";
import { Icon } from "../ui/icons.js";
import { Fields, useRequest } from "../ui/request.js";
import { AccountType } from "./account-type.js";
import { InviteByEmail } from "./email-form.js";

const newCode = () => randomHex(16);
const onlyHere = /^(localhost|127(\.\d+){3}|\[::1\])$/.test(location.hostname);

/**
 * Creates, lists and revokes the invite links of a conversation. The server stores only a hash of each link, so the dialog can show a link
 * only right after creating it. Opening the dialog creates nothing.
 * @param {{model: import("../state/model.js").Model, room: import("../state/room.js").Room, onClose: () => void}} props
 */
export function InviteDialog({ model, room, onClose }) {
  const { client, people } = model;
  useChanges(people);
  const [invitation, setInvitation] = useState(null);
  const [links, setLinks] = useState([]);
  const [failure, setFailure] = useState(null);
  const { busy, locked, error: refusal, run } = useRequest();
  const [code, setCode] = useState(newCode); // of the next link, and the same for a retry
  const [copied, setCopied] = useState(false);
  const [chosen, setGuest] = useState(/** @type {boolean | null} */ (null));
  const guest = chosen ?? !room.info?.open;
  const terms = async () => ({ role: await roleForNewMembers(model, room), guest });
  const failed = (error) => setFailure(errorText(error));
  const [load] = useState(() => newestOf(() => listInviteLinks(client, room.id), (all) => setLinks(all.sort((a, b) => b.expires - a.expires))));
  const reload = () => load().catch(failed);
  useEffect(() => void reload(), []);
  /** Runs a change, and then reloads the list. @param {() => Promise<void>} change */
  const update = async (change) => {
    setFailure(null);
    if (await run(change)) await reload();
  };
  const create = async () => {
    setInvitation(await client.invite(room.id, { ...(await terms()), code }));
    setCode(newCode());
    setCopied(false);
  };
  const mail = async (recipient) => inviteByEmail(client, model.session, room.id, { ...recipient, ...(await terms()) }).then(reload);
  const revoke = async ({ id, by, expires }) => {
    await revokeInviteLink(client, room.id, id);
    if (by === model.me && expires === invitation?.expires) setInvitation(null);
  };
  const choose = (asGuest) => {
    setGuest(asGuest);
    setCode(newCode());
    setInvitation(null); // the link that is shown would not match the choice
  };
  const link = invitation && `${location.origin}/#join=${encodeURIComponent(room.id)}/${encodeURIComponent(invitation.code)}`;
  const take = () => copy(link).then(() => setCopied(true));
  const share = () => navigator.share({ url: link }).catch(() => {}); // the user may close the sheet
  const title = model.title(room);
  const nameOf = (user) => html`<bdi translate="no">${people.name(user)}</bdi>`;
  const row = (one) => html`<li key=${one.id}><span class="grow">${rich("invitations.createdBy", { name: nameOf(one.by) })}
      ${one.guest && " "}${one.guest && html`<span class="guest-label">${t("invitations.forGuests")}</span>`}
      <small>${t("invitations.usesLeft", { count: one.uses, date: dateAndTime(one.expires) })}</small></span>
    <button type="button" class="btn s" disabled=${busy} onClick=${() => update(() => revoke(one))}>${t("common.revoke")}</button></li>`;
  return html`<${Dialog} label=${t("invitations.title")} locked=${locked} onClose=${onClose}>
    <form class="dlg" method="dialog"><h2>${t("invitations.title")}</h2>
    ${(refusal || failure) && html`<p class="note bad" role="alert"><${Icon} name="alert" />${refusal || failure}</p>`}
    ${!link && html`<p>${t("invitations.intro", { title })}</p>`}
    <${Fields} busy=${busy}><${AccountType} guest=${guest} onChoose=${choose} /><//>
    ${link && html`<div class="field"><label for="link">${t("invitations.linkLabel", { title })}</label>
        <input class="input" id="link" dir="ltr" readonly value=${link} onFocus=${(event) => event.target.select()} /></div>
      <p class="soft" role="status">${t("invitations.created", { count: invitation.uses, date: dateAndTime(invitation.expires) })}</p>`}
    ${link && onlyHere && html`<p class="note">${t("invitations.localOnly")}</p>`}
    ${model.has("email") && html`<${InviteByEmail} send=${mail} />`}
    ${links.length > 0 && html`<ul class="records" aria-label=${t("invitations.active")}>${links.map(row)}</ul>`}
    <div class="row"><button class="btn" disabled=${locked}>${t("common.done")}</button>
      ${link && "share" in navigator && html`<button type="button" class="btn" onClick=${share}>${t("invitations.share")}</button>`}
      <button type="button" class="btn main" aria-disabled=${busy && !link} onClick=${link ? take : () => update(create)}>
        ${!link ? t("invitations.create") : copied ? t("common.copied") : t("common.copyLink")}</button></div></form><//>`;
}
