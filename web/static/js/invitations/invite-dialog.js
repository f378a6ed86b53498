import { html, useEffect, useState } from "../ui/view.js";
import { listInviteLinks, revokeInviteLink } from "../../sdk/moderation.js";
import { roleForNewMembers } from "../details/roles.js";
import { copy } from "../lib/clipboard.js";
import { plural, since } from "../lib/format.js";
import { newestOf, useChanges } from "../lib/observable.js";
import { deadline } from "../moderation/deadline.js";
import { isolated } from "../people/names.js";
import { Dialog } from "../ui/dialog.js";
import { Icon } from "../ui/icons.js";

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
  const [busy, setBusy] = useState(false);
  const [copied, setCopied] = useState(false);
  const failed = (error) => setFailure(error.message);
  const [load] = useState(() => newestOf(() => listInviteLinks(client, room.id), (all) => setLinks(all.sort((a, b) => b.expires - a.expires))));
  const reload = () => model.has("moderation") && load().catch(failed);
  useEffect(() => void reload(), []);
  /** Runs a change, and then reloads the list. @param {() => Promise<void>} change */
  const update = async (change) => {
    setBusy(true);
    setFailure(null);
    await change().then(reload, failed);
    setBusy(false);
  };
  const create = async () => {
    setInvitation(await client.invite(room.id, { role: await roleForNewMembers(model, room) }));
    setCopied(false);
  };
  const revoke = async ({ id, by, expires }) => {
    await revokeInviteLink(client, room.id, id);
    if (by === model.me && expires === invitation?.expires) setInvitation(null);
  };
  const link = invitation && `${location.origin}/#join=${encodeURIComponent(room.id)}/${encodeURIComponent(invitation.code)}`;
  const take = () => copy(link).then(() => setCopied(true));
  const share = () => navigator.share({ url: link }).catch(() => {}); // the user may close the sheet
  const title = isolated(model.title(room));
  const row = (one) => html`<li key=${one.id}><span class="grow">Created by <bdi translate="no">${people.name(one.by)}</bdi>
      <small>${plural(one.uses, "use")} left. Expires ${deadline(one.expires)}.</small></span>
    <button type="button" class="btn s" disabled=${busy} onClick=${() => update(() => revoke(one))}>Revoke</button></li>`;
  return html`<${Dialog} label="Invite links" onClose=${onClose}><form class="dlg" method="dialog"><h2>Invite links</h2>
    ${failure && html`<p class="note bad" role="alert"><${Icon} name="alert" />${failure}</p>`}
    ${!link && html`<p>Anyone who has an invite link can join “${title}”.</p>`}
    ${link && html`<div class="field"><label for="link">Whoever opens it joins “${title}”</label>
        <input class="input" id="link" readonly value=${link} onFocus=${(event) => event.target.select()} /></div>
      <p class="soft" role="status">For up to ${invitation.uses} people, until ${since(invitation.expires)}. Copy it now: it cannot be shown again.</p>`}
    ${link && onlyHere && html`<p class="note">This link works on this computer only. For others, open this page at an address that they can reach.</p>`}
    ${links.length > 0 && html`<ul class="records" aria-label="Active invite links">${links.map(row)}</ul>`}
    <div class="row"><button class="btn">Done</button>
      ${link && "share" in navigator && html`<button type="button" class="btn" onClick=${share}>Share</button>`}
      <button type="button" class="btn main" aria-disabled=${busy && !link} onClick=${link ? take : () => busy || update(create)}>
        ${!link ? "Create link" : copied ? "Copied" : "Copy link"}</button></div></form><//>`;
}
