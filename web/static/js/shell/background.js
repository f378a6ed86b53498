// Behavior of the whole page that the first render does not need, and that is therefore not part of the first load.
import { html, useEffect, useLayoutEffect } from "../ui/view.js";
import { userGroupsOf } from "../../sdk/state/user-groups.js";
import { CallLoader } from "../calls/loader.js";
import { references } from "../channels/references.js";
import { locale } from "../i18n/translate.js";
import { day } from "../lib/format.js";
import { sidebarSettings } from "../list/sidebar-settings.js";
import { watchPermission } from "../notifications/permission.js";
import { notifyIfAllowed } from "../notifications/push.js";
import { ScheduledOverlay } from "../scheduled/overlay.js";
import { keepFocus } from "../ui/focus-keeper.js";
import { chooseFocused } from "./keyboard.js";
import { listenForShortcuts } from "./shortcuts.js";
import { loadWorkspace } from "./workspace.js";

const tickEvery = 1000; // ms; a timer set for midnight would be late after the device has slept

/**
 * Rerenders the web client at midnight, when the time zone changes, and when a mute expires. Returns a function that stops it.
 * @param {import("../state/model.js").Model} model
 */
function watchClock(model) {
  const stateAt = (/** @type {number} */ time, expiredMutes = 0) => `${day(time)} ${new Date().getTimezoneOffset()} ${expiredMutes}`;
  let rendered = stateAt(performance.timeOrigin);
  const timer = setInterval(() => {
    const expiredMutes = [...model.rooms.values()].filter((room) => room.row.muted_until && !room.muted).length;
    const current = stateAt(Date.now(), expiredMutes);
    if (current !== rendered) model.people.redraw();
    rendered = current;
  }, tickEvery);
  return () => clearInterval(timer);
}

/** Makes the server write emails in the language of this page. @param {import("../../sdk/index.js").Session} session */
async function storeLanguage(session) {
  const { settings } = await session.http("GET", "/v1/settings");
  if (settings["email.language"] !== locale) await session.http("PUT", "/v1/settings/email.language", locale);
}

/** @param {import("../state/model.js").Model} model */
async function showWorkspace(model) {
  model.workspace = await loadWorkspace();
  model.changed();
}

/** Makes the browser ask before the page closes with a message that it could not store. @param {import("../../sdk/index.js").Client} client */
function guardUnsaved(client) {
  const ask = (/** @type {Event} */ event) => event.preventDefault();
  // A page with this listener may lose the back/forward cache, so it exists only when it is needed.
  const update = () => (client.outbox().some((message) => message.volatile) ? addEventListener : removeEventListener)("beforeunload", ask);
  const stops = [client.on("outbox", update), client.on("discarded", update), () => removeEventListener("beforeunload", ask)];
  update();
  return () => stops.forEach((stop) => stop());
}

/** @param {import("./shortcuts.js").Props & {onReminded: (reminded: boolean) => void}} props */
export function Background(props) {
  useLayoutEffect(() => listenForShortcuts(props), [props.room, props.place]);
  useLayoutEffect(() => references.follow(props.model, props.room), [props.model, props.room]);
  useLayoutEffect(() => keepFocus({ home: ".talk textarea", onMove: chooseFocused }), []);
  useEffect(() => sidebarSettings(props.model).start(), [props.model]);
  useEffect(() => guardUnsaved(props.model.client), [props.model]);
  useEffect(() => void userGroupsOf(props.model.client).refresh(), [props.model]); // no list of people may offer their handles
  useEffect(() => watchClock(props.model), [props.model]);
  useEffect(() => {
    const ended = new AbortController();
    watchPermission(() => notifyIfAllowed(props.model), ended.signal);
    return () => ended.abort();
  }, [props.model]);
  const online = props.model.client.state.phase === "online";
  useEffect(() => void (online && showWorkspace(props.model)), [props.model, online]);
  const mails = props.model.loaded && props.model.has("email");
  useEffect(() => void (mails && storeLanguage(props.model.session).catch(() => {})), [props.model, mails]); // the next page load retries
  return html`<${ScheduledOverlay} model=${props.model} onReminded=${props.onReminded} />
    <${CallLoader} model=${props.model} go=${props.go} />`;
}
