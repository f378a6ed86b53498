// The dialogs for reporting a message, and for banning and restricting users.
import { html, useEffect, useState } from "../ui/view.js";
import { deleteAllMessages, reportMessage } from "../../sdk/moderate.js";
import { banUser, inviteLinkOf, listRestrictions, restrictUser, revokeInviteLink, unbanUser, unrestrictUser } from "../../sdk/moderation.js";
import { errorText } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { dateAndTime } from "../lib/date-time.js";
import { spanName } from "../lib/format.js";
import { useChanges } from "../lib/observable.js";
import { useCurrent } from "../messages/use-current.js";
import { FormDialog, InfoDialog } from "../ui/dialog.js";
import { Field } from "../ui/field.js";

/** @typedef {{model: import("../state/model.js").Model, room: import("../state/room.js").Room, onClose: () => void}} DialogProps */

const hour = 36e5; // ms
const durations = [hour / 6, hour, 8 * hour, 24 * hour, 7 * 24 * hour, 30 * 24 * hour];
const listedMax = 100;

/** @param {{value: string, onChange: (value: string) => void, hint: string, max?: number}} props */
const Reason = ({ value, onChange, hint, max = 500 }) => html`<${Field} id="reason" label=${t("moderation.reason")} hint=${hint} dir="auto"
  maxlength=${max} autocomplete="off" value=${value} onInput=${(event) => onChange(event.target.value)} />`;

/** @param {{id: string, text: string, on: boolean, onChange: (on: boolean) => void}} props */
const Option = ({ id, text, on, onChange }) =>
  html`<label><input type="checkbox" id=${id} checked=${on} onChange=${(event) => onChange(event.target.checked)} /><span>${text}</span></label>`;

/** @param {DialogProps & {item: {seq: number}, log: import("../../sdk/state/log.js").MessageLog}} props */
export function ReportDialog({ model, room, log, item, onClose }) {
  const { obstacle } = useCurrent(model, room, log, item);
  const [reason, setReason] = useState("");
  const [sent, setSent] = useState(false);
  const run = async () => {
    await reportMessage(model.client, room.id, item.seq, reason.trim());
    setSent(true);
    return new Promise(() => {}); // the confirmation replaces the form, and closes the dialog
  };
  if (sent)
    return html`<${InfoDialog} key="sent" title=${t("moderation.reportSent")} onClose=${onClose}><p>${t("moderation.reportSentExplanation")}</p><//>`;
  return html`<${FormDialog} title=${t("moderation.reportTitle")} button=${t("moderation.report")} danger obstacle=${obstacle} run=${run} onClose=${onClose}>
    <p>${t("moderation.reportExplanation")}</p>
    <${Reason} value=${reason} onChange=${setReason} max=${1000} hint=${t("moderation.reportReasonHint")} /><//>`;
}

/**
 * Bans a user, or the sender of the message `item`. It can also delete the user's messages and revoke the link that admitted the user.
 * @param {DialogProps & {user?: string, item?: {sender: string}}} props
 */
export function BanDialog({ model, room, item, user = item?.sender ?? "", onClose }) {
  const { client, people } = model;
  const [reason, setReason] = useState("");
  const [erases, setErases] = useState(false);
  const [revokes, setRevokes] = useState(true);
  const [link, setLink] = useState(undefined); // null if no valid link admitted the user
  const [banned, setBanned] = useState(false); // a retry after a later step has failed must not ban again
  useEffect(() => void inviteLinkOf(client, room.id, user).then((found) => setLink(found?.uses ? found : null), () => setLink(null)), []);
  const run = async () => {
    if (!banned) await banUser(client, room.id, user, reason.trim());
    setBanned(true);
    if (link && revokes) await revokeInviteLink(client, room.id, link.id);
    if (erases) await deleteAllMessages(client, room.id, user);
  };
  const name = people.name(user);
  return html`<${FormDialog} title=${t("moderation.banTitle", { name })} button=${t("moderation.ban")} danger disabled=${link === undefined}
    run=${run} onClose=${onClose}>
    <p>${t("moderation.banExplanation", { title: model.title(room) })}</p>
    <${Reason} value=${reason} onChange=${setReason} hint=${t("moderation.reasonVisibility", { name })} />
    <fieldset class="choice"><legend class="sr">${t("moderation.additionalActions")}</legend>
      <${Option} id="erase" text=${t("moderation.deleteAllMessages")} on=${erases} onChange=${setErases} />
      ${link && html`<${Option} id="revoke" text=${t("moderation.revokeLink")} on=${revokes} onChange=${setRevokes} />`}</fieldset><//>`;
}

/** @param {DialogProps & {user: string}} props */
export function RestrictDialog({ model, room, user, onClose }) {
  const [reason, setReason] = useState("");
  const [duration, setDuration] = useState(hour);
  const name = model.people.name(user);
  const run = () => restrictUser(model.client, room.id, user, duration, reason.trim());
  return html`<${FormDialog} title=${t("moderation.restrictTitle", { name })} button=${t("moderation.restrict")} danger run=${run} onClose=${onClose}>
    <p>${t("moderation.restrictExplanation", { title: model.title(room) })}</p>
    <div class="field"><label for="duration">${t("moderation.duration")}</label>
      <select class="input" id="duration" value=${duration} onChange=${(event) => setDuration(Number(event.target.value))}>
        ${durations.map((ms) => html`<option value=${ms}>${spanName(ms)}</option>`)}</select></div>
    <${Reason} value=${reason} onChange=${setReason} hint=${t("moderation.reasonVisibility", { name })} /><//>`;
}

/** Lists a conversation's bans and restrictions, most recent first, and lifts them. @param {DialogProps} props */
export function RestrictionsDialog({ model, room, onClose }) {
  const { client, people } = model;
  useChanges(people);
  const [all, setAll] = useState(null);
  const [text, setText] = useState("");
  const [failure, setFailure] = useState(null);
  const failed = (error) => setFailure(errorText(error));
  const load = () => listRestrictions(client, room.id).then((list) => setAll(list.sort((a, b) => b.time - a.time)), failed);
  useEffect(() => void load(), []);
  const lift = ({ user, banned }) => (banned ? unbanUser : unrestrictUser)(client, room.id, user).then(() => setFailure(null), failed).then(load);
  const row = (r) => {
    const name = people.name(r.user);
    const by = people.name(r.by);
    const [summary, label, action] = r.banned
      ? [t("moderation.bannedBy", { name: by, time: dateAndTime(r.time) }), t("moderation.unbanUser", { name }), t("moderation.unban")]
      : [t("moderation.restrictedBy", { name: by, time: dateAndTime(r.until) }), t("moderation.unrestrictUser", { name }), t("moderation.unrestrict")];
    return html`<li key=${r.user}><span class="grow"><b><bdi translate="no">${name}</bdi></b>
        <small>${summary}</small>
        ${r.reason && html`<small dir="auto">${r.reason}</small>`}</span>
      <button type="button" class="btn s" aria-label=${label} onClick=${() => lift(r)}>${action}</button></li>`;
  };
  const shown = all?.filter(({ user }) => user.toLowerCase().includes(text.trim().toLowerCase()));
  return html`<${InfoDialog} title=${t("moderation.restrictionsTitle")} onClose=${onClose}>
    ${failure && html`<p class="note bad" role="alert">${failure}</p>`}
    ${all?.length > listedMax && html`<${Field} id="banned" type="search" label=${t("common.username")} value=${text}
      hint=${t("moderation.listLimit", { limit: listedMax })} onInput=${(event) => setText(event.target.value)} />`}
    ${shown?.length > 0 && html`<ul class="records">${shown.slice(0, listedMax).map(row)}</ul>`}
    ${all?.length === 0 && html`<p class="soft" role="status">${t("moderation.noRestrictions")}</p>`}<//>`;
}
