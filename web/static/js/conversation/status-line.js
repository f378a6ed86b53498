import { html } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { useChanges } from "../lib/observable.js";
import { shortName } from "../people/names.js";
import { Icon } from "../ui/icons.js";

// The icon and the text of each connection state. With `queues`, the number of waiting messages follows the text.
const states = {
  offline: { icon: "clock", text: t("connection.offlineNotice"), queues: true },
  reconnecting: { icon: "retry", text: t("connection.reconnecting"), queues: true },
  slow: { icon: "clock", text: t("connection.slowMode"), queues: true },
  busy: { icon: "clock", text: t("connection.busy"), queues: true },
  readonly: { icon: "lock", text: t("connection.readOnlyNotice"), queues: true },
  back: { icon: "check", text: t("connection.backOnline") },
  invalid: { icon: "alert", text: t("connection.rejected") },
  unsupported_version: { icon: "alert", text: t("app.updateAvailable") },
};

function Typing({ model, users }) {
  const [name, other] = users.map((user) => shortName(model.people.name(user)));
  const text = users.length > 2 ? t("conversation.typingMany") : other ? t("conversation.typingTwo", { name, other }) : t("conversation.typingOne", { name });
  return html`<span class="typing"><i></i><i></i><i></i><span>${text}</span></span>`;
}

// The content of the line between the messages and the composer: the connection state, who is typing, or do not disturb.
export function StatusLine({ model, room }) {
  useChanges(model, model.status);
  const waiting = room.pending.filter((message) => message.state === "waiting").length;
  const delayedBy = (code) => room.pending.some(({ state, error }) => state === "waiting" && error?.code === code);
  const now = model.status.now ?? (room.slow > 0 && delayedBy("rate_limited") ? "slow" : delayedBy("busy") ? "busy" : null);
  const { icon, text, queues } = states[now] ?? {};
  const incomplete = model.status.interrupted && room.incomplete;
  if (!text && !room.typing.length && room.direct && !room.saved && model.paused(room.other))
    return html`<span><${Icon} name="mute" s /><span>${t("availability.pausedBy", { name: shortName(model.people.name(room.other)) })}</span></span>`;
  if (!text) return room.typing.length > 0 && html`<${Typing} model=${model} users=${room.typing} />`;
  return html`<span class=${now}><${Icon} name=${icon} s />
    <span><span>${text}</span>${incomplete && html` <span>${t("conversation.incomplete")}</span>`}${
      queues && waiting > 0 && html` <span>${t("connection.waitingCount", { count: waiting })}</span>`}</span>
    ${now === "unsupported_version" && html` <button class="btn bare s" onClick=${() => location.reload()}>${t("common.reload")}</button>`}</span>`;
}
