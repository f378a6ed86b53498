// The settings of notifications.
import { html, useEffect, useState } from "../ui/view.js";
import { errorText } from "../i18n/error-text.js";
import { rich, t } from "../i18n/translate.js";
import { useChanges } from "../lib/observable.js";
import { notifierOf } from "../notifications/push.js";
import { Icon } from "../ui/icons.js";
import { Switch } from "../ui/switch.js";
import { EmailNotices } from "./email-notices.js";

/** @type {Record<import("../notifications/notifier.js").Obstacle, {icon: string, title: string, text: string, again?: boolean}>} */
const obstacles = {
  insecure: { icon: "lock", title: t("settings.pushInsecureTitle"), text: t("settings.pushInsecure") },
  iphone: { icon: "bell", title: t("settings.pushIOSTitle"), text: t("settings.pushIOS") },
  private: { icon: "mute", title: t("settings.pushUnsupportedTitle"), text: t("settings.pushUnsupported") },
  refused: { icon: "mute", title: t("settings.pushBlockedTitle"), text: t("settings.pushBlocked"), again: true },
  unanswered: { icon: "bell", title: t("settings.pushPermissionTitle"), text: t("settings.pushPermission"), again: true },
  unreachable: { icon: "alert", title: t("settings.pushUnreachableTitle"), text: t("settings.pushUnreachable"), again: true },
  disabled: { icon: "mute", title: t("settings.pushDisabledTitle"), text: t("settings.pushDisabled") },
  full: { icon: "alert", title: t("settings.pushLimitTitle"), text: t("settings.pushLimit"), again: true },
  offline: { icon: "alert", title: t("app.unreachable"), text: t("settings.pushOffline") },
};

/** @param {{name: keyof typeof obstacles, retry?: () => void}} props */
function Obstacle({ name, retry }) {
  const { icon, title, text, again } = obstacles[name];
  const b = (/** @type {unknown} */ label) => html`<b>${label}</b>`;
  return html`<div class="tip" role="alert"><${Icon} name=${icon} /><div class="grow"><b>${title}</b><p>${text}</p>
    ${name === "iphone" && html`<ol><li>${rich("settings.pushIOSShare", { b })}</li><li>${rich("settings.pushIOSAdd", { b })}</li>
      <li>${t("settings.pushIOSOpen")}</li></ol>`}
    ${again && html`<button class="btn s" onClick=${retry}>${t("common.retry")}</button>`}</div></div>`;
}

const rules = { all: t("settings.notifyAll"), mentions: t("settings.notifyMentions"), none: t("settings.notifyNone") };

/** The rule for groups, which holds on all devices. @param {{model: import("../state/model.js").Model}} props */
function InGroups({ model }) {
  const [failure, setFailure] = useState(null);
  useEffect(() => void model.loadGroups().catch(() => {}), []);
  const failed = (error) => setFailure(errorText(error));
  const choose = (rule) => model.session.http("PUT", "/v1/settings/notify", rule).then(() => model.loadGroups()).then(() => setFailure(null), failed);
  const choice = ([rule, text]) => html`<button aria-pressed=${(model.groups ?? "all") === rule} onClick=${() => choose(rule)}>${text}</button>`;
  return html`<div class="cards"><div class="set"><span class="grow">${t("settings.groupNotifications")}
        <small>${t("settings.groupNotificationsHint")}</small></span>
      <div class="seg" role="group" aria-label=${t("settings.groupNotifications")}>${Object.entries(rules).map(choice)}</div></div></div>
    ${failure && html`<p class="note bad" role="alert">${failure}</p>`}`;
}

/** @param {{model: import("../state/model.js").Model}} props */
export function NotificationSettings({ model }) {
  useChanges(model);
  return html`<${OnThisDevice} model=${model} /><${EmailNotices} model=${model} /><${InGroups} model=${model} />`;
}

/** @param {{model: import("../state/model.js").Model}} props */
function OnThisDevice({ model }) {
  const [notifier, setNotifier] = useState(undefined); // null if it could not be loaded
  useChanges(notifier);
  useEffect(() => void notifierOf(model).then(setNotifier, () => setNotifier(null)), []);
  useEffect(() => void notifier?.check(), [notifier]);
  if (!notifier) return notifier === null && html`<${Obstacle} name="offline" />`;
  const { subscribed, busy, obstacle, choices } = notifier;
  const turn = (on) => notifier.choose({ push: on, tab: on });
  const choice = (name) => ({ on: choices[name], onChange: (on) => notifier.choose({ [name]: on }) });
  return html`${obstacle && html`<${Obstacle} name=${obstacle} retry=${() => turn(true)} />`}
    <ul class="rows">
      <${Switch} icon="bell" text=${t("settings.push")} on=${subscribed} onChange=${turn}
        more=${busy ? t("settings.pushTurningOn") : t("settings.pushHint")} />
      <${Switch} icon="laptop" text=${t("settings.desktop")} more=${t("settings.desktopHint")} ...${choice("tab")} />
      ${choices.tab && html`<${Switch} icon="sound" text=${t("settings.sound")} more=${t("settings.soundHint")} ...${choice("sound")} />`}
      <${Switch} icon="thread" text=${t("settings.preview")} more=${t("settings.previewHint")} ...${choice("text")} />
    </ul>`;
}
