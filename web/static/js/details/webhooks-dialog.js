// The dialog in which admins create, list and revoke the incoming webhooks of a conversation.
import { html, useEffect, useState } from "../ui/view.js";
import { createIncomingWebhook, incomingWebhooks, revokeIncomingWebhook } from "../../sdk/incoming.js";
import { copy } from "../lib/clipboard.js";
import { useChanges } from "../lib/observable.js";
import { isolated } from "../people/names.js";
import { Dialog, FormDialog } from "../ui/dialog.js";
import { Field } from "../ui/field.js";
import { Icon } from "../ui/icons.js";

const stopped = {
  creator_removed: "Stopped working because its creator is no longer an admin",
  restored: "Stopped working because the server was restored from a backup",
};

/** @param {{model: import("../state/model.js").Model, room: import("../state/room.js").Room, onClose: () => void}} props */
export function WebhooksDialog({ model, room, onClose }) {
  useChanges(model.people);
  const [webhooks, setWebhooks] = useState([]);
  const [name, setName] = useState("");
  const [created, setCreated] = useState(null);
  const [revoking, setRevoking] = useState(null);
  const [busy, setBusy] = useState(false);
  const [failure, setFailure] = useState(null);
  const fail = (error) => setFailure(error.message);
  const load = () => incomingWebhooks(model.client, room.id).then(setWebhooks, fail);
  useEffect(() => void load(), []);

  const create = async (event) => {
    event.preventDefault();
    setBusy(true);
    setFailure(null);
    try {
      setCreated(await createIncomingWebhook(model.client, room.id, name));
      setName("");
      await load();
    } catch (error) {
      fail(error);
    }
    setBusy(false);
  };
  const revoke = async () => {
    await revokeIncomingWebhook(model.client, room.id, revoking.id);
    if (created?.id === revoking.id) setCreated(null);
    await load();
  };
  const row = (webhook) => html`<li key=${webhook.id}>
    <span class="grow"><b dir="auto" translate="no">${webhook.name}</b>
      <small class="soft">${stopped[webhook.state] ?? `Created by ${isolated(model.people.name(webhook.by))}`}</small></span>
    <button type="button" class="btn bare s bad" aria-label=${`Revoke ${webhook.name}`} onClick=${() => setRevoking(webhook)}>Revoke</button></li>`;

  return html`<${Dialog} label="Incoming webhooks" onClose=${onClose}><form class="dlg" onSubmit=${create}><h2>Incoming webhooks</h2>
    <p class="soft">Tools that support Slack webhooks, such as Alertmanager, Grafana and GitLab, can post messages here.</p>
    ${webhooks.length > 0 && html`<ul class="webhooks">${webhooks.map(row)}</ul>`}
    ${created && html`<${CreatedURL} key=${created.id} webhook=${created} />`}
    <${Field} id="webhook-name" label="Name of a new webhook" value=${name} onInput=${(event) => setName(event.target.value)} dir="auto"
      maxlength="40" autocomplete="off" autofocus hint="A webhook stops working when its creator is no longer an admin." />
    ${failure && html`<p class="note bad" role="alert"><${Icon} name="alert" />${failure}</p>`}
    <div class="row"><button type="button" class="btn" onClick=${onClose}>Done</button>
      <button class="btn main" disabled=${busy || !name.trim()}>Create webhook</button></div></form><//>
    ${revoking && html`<${FormDialog} title=${`Revoke “${isolated(revoking.name)}”?`} button="Revoke" danger run=${revoke} onClose=${() => setRevoking(null)}>
      <p>Its URL stops working immediately, and its messages remain. This can't be undone.</p><//>`}`;
}

/** Shows the URL of a new webhook, which the server does not store. @param {{webhook: {path: string}}} props */
function CreatedURL({ webhook }) {
  const [copied, setCopied] = useState(false);
  const url = location.origin + webhook.path;
  return html`<div class="webhook-url" role="status">
    <${Field} id="webhook-url" label="Webhook URL" readonly value=${url} onFocus=${(event) => event.target.select()}
      hint="Copy the URL now, because it is shown only once. Anyone who has it can post here." />
    <button type="button" class="btn" onClick=${() => copy(url).then(() => setCopied(true))}>${copied ? "Copied" : "Copy URL"}</button></div>`;
}
