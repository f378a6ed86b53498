// A card that offers notifications. It appears once the user has sent or received a message, when the benefit is evident.
import { html, useEffect, useState } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { IconButton } from "../ui/icon-button.js";
import { Icon } from "../ui/icons.js";
import { watchPermission } from "./permission.js";
import { notifierOf } from "./push.js";

const key = "notification offer"; // "due" or "closed"

/** @param {{model: import("../state/model.js").Model}} props */
export function NotificationOffer({ model }) {
  const [state, setState] = useState("loading");
  const [askable, setAskable] = useState(false);
  const [notifier, setNotifier] = useState(null);
  const keep = (next) => {
    setState(next);
    model.storage.set(key, next).catch(() => {}); // then it lasts until the next reload
  };
  useEffect(() => {
    const ended = new AbortController();
    model.storage.get(key).then((kept) => setState(kept ?? "waiting"), () => {});
    watchPermission(() => setAskable(isSecureContext && globalThis.Notification?.permission === "default"), ended.signal);
    return () => ended.abort();
  }, []);
  useEffect(() => {
    if (state !== "waiting" || !askable) return undefined;
    const look = () => (model.unread > 0 || model.open?.last?.sender === model.me) && keep("due");
    look();
    return model.listen(look);
  }, [state, askable]);
  const due = state === "due" && askable;
  // Safari shows its prompt only if the click's handler asks at once, so the code is loaded first.
  useEffect(() => void (due && notifierOf(model).then(setNotifier, () => {})), [due]);
  if (!due || !notifier) return null;
  const turnOn = () => {
    notifier.choose({ push: true, tab: true });
    keep("closed");
  };
  return html`<div class="tip ask-notify" role="note"><${Icon} name="bell" />
    <div class="grow"><b>${t("notifications.offerTitle")}</b><p>${t("notifications.offerText")}</p>
      <button class="btn s" onClick=${turnOn}>${t("notifications.turnOn")}</button></div>
    <${IconButton} icon="close" label=${t("common.close")} s onClick=${() => keep("closed")} /></div>`;
}
