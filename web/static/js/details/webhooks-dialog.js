// The dialog in which admins create, list, take over and revoke the incoming webhooks of a conversation.
import { html, useEffect, useState } from "../ui/view.js";
import { createIncomingWebhook, incomingWebhooks, revokeIncomingWebhook, takeOverIncomingWebhook } from "../../sdk/incoming.js";
import { copy } from "../../sdk/clipboard.js";
import { RetryKey } from "../../sdk/retry-key.js";
import { errorText } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { useChanges } from "../lib/observable.js";
import { Dialog, FormDialog } from "../ui/dialog.js";
import { Field } from "../ui/field.js";
import { Icon } from "../ui/icons.js";
import { useRequest } from "../ui/request.js";

const stopped = {
  creator_removed: t("webhooks.creatorRemoved"),
  restored: t("webhooks.restored"),
};

/** @param {{model: import("../state/model.js").Model, room: import("../state/room.js").Room, onClose: () => void}} props */
export function WebhooksDialog({ model, room, onClose }) {
  useChanges(model.people);
  const [webhooks, setWebhooks] = useState([]);
  const [name, setName] = useState("");
  const [created, setCreated] = useState(null);
  const [revoking, setRevoking] = useState(null);
  const [taking, setTaking] = useState(null);
  const { busy, locked, error: refusal, run } = useRequest();
  const [retryKey] = useState(() => new RetryKey());
  const [failure, setFailure] = useState(null);
  const fail = (error) => setFailure(errorText(error));
  const load = () => incomingWebhooks(model.client, room.id).then(setWebhooks, fail);
  useEffect(() => void load(), []);

  const create = (event) => {
    event.preventDefault();
    setFailure(null);
    run(async () => {
      setCreated(await createIncomingWebhook(model.client, room.id, name, retryKey.of(name)));
      retryKey.reset();
      setName("");
    }).then(load);
  };
  const revoke = async () => {
    await revokeIncomingWebhook(model.client, room.id, revoking.id);
    if (created?.id === revoking.id) setCreated(null);
    await load();
  };
  const takeOver = () => takeOverIncomingWebhook(model.client, room.id, taking.id).then(load);
  const mayTakeOver = (/** @type {{state: string, by: string}} */ { state, by }) => state !== "active" || by !== model.me;
  const row = (webhook) => html`<li key=${webhook.id}>
    <span class="grow"><b dir="auto" translate="no">${webhook.name}</b>
      <small class="soft">${stopped[webhook.state] ?? t("webhooks.managedBy", { name: model.people.name(webhook.by) })}</small></span>
    ${mayTakeOver(webhook) && html`<button type="button" class="btn bare s" aria-label=${t("webhooks.takeOverLabel", { name: webhook.name })}
      onClick=${() => setTaking(webhook)}>${t("webhooks.takeOver")}</button>`}
    <button type="button" class="btn bare s bad" aria-label=${t("webhooks.revokeLabel", { name: webhook.name })} onClick=${() => setRevoking(webhook)}>
      ${t("common.revoke")}</button></li>`;

  return html`<${Dialog} label=${t("webhooks.title")} locked=${locked} onClose=${onClose}>
    <form class="dlg" onSubmit=${create}><h2>${t("webhooks.title")}</h2>
    <p class="soft">${t("webhooks.intro")}</p>
    ${webhooks.length > 0 && html`<ul class="webhooks">${webhooks.map(row)}</ul>`}
    ${created && html`<${CreatedURL} key=${created.id} webhook=${created} />`}
    <${Field} id="webhook-name" label=${t("webhooks.name")} value=${name} onInput=${(event) => setName(event.target.value)} dir="auto"
      maxlength="40" autocomplete="off" autofocus readonly=${busy} hint=${t("webhooks.nameHint")} />
    ${(refusal || failure) && html`<p class="note bad" role="alert"><${Icon} name="alert" />${refusal || failure}</p>`}
    <div class="row"><button type="button" class="btn" disabled=${locked} onClick=${onClose}>${t("common.done")}</button>
      <button class="btn main" disabled=${busy || !name.trim()}>${t("webhooks.create")}</button></div></form><//>
    ${taking && html`<${FormDialog} title=${t("webhooks.takeOverLabel", { name: taking.name })} button=${t("webhooks.takeOver")} run=${takeOver}
      onClose=${() => setTaking(null)}>
      <p>${t("webhooks.takeOverWarning", { name: model.people.name(taking.by) })}</p><//>`}
    ${revoking && html`<${FormDialog} title=${t("webhooks.revokeTitle", { name: revoking.name })} button=${t("common.revoke")} danger run=${revoke}
      onClose=${() => setRevoking(null)}>
      <p>${t("webhooks.revokeWarning")}</p><//>`}`;
}

/** Shows the URL of a new webhook, which the server does not store. @param {{webhook: {path: string}}} props */
function CreatedURL({ webhook }) {
  const [copied, setCopied] = useState(false);
  const url = location.origin + webhook.path;
  return html`<div class="webhook-url" role="status">
    <${Field} id="webhook-url" label=${t("webhooks.url")} dir="ltr" readonly value=${url} onFocus=${(event) => event.target.select()}
      hint=${t("webhooks.urlHint")} />
    <button type="button" class="btn" onClick=${() => copy(url).then(() => setCopied(true))}>
      ${copied ? t("common.copied") : t("webhooks.copyURL")}</button></div>`;
}
