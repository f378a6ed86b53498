// The service worker. It keeps the page for times without a network (offline.js), and shows messages while no page does.
// Every push must show a notification: Safari ends a subscription after three that did not, Firefox has a quota, and
// Chromium shows one of its own.
import { isPrivate } from "./sdk/message.js";
import { Session } from "./sdk/session.js";
import { fetchCatalog, keepFiles, renewFiles, serve } from "./offline.js";
import { loadLanguage } from "./js/i18n/load.js";
import { catalog, t } from "./js/i18n/translate.js";
import { claimAlerts, placesOf } from "./js/notifications/alerted.js";
import { deviceLanguage, exclusively, kept, loadChoices, optionsOf, pushOf } from "./js/notifications/shared.js";

/** @typedef {import("./js/notifications/shared.js").Notice} Notice */
/** @typedef {(notice: Notice) => Promise<string | undefined>} PrivateText */

const scope = /** @type {ServiceWorkerGlobalScope} */ (/** @type {unknown} */ (globalThis));
const { clients, registration } = scope;

const linger = 5000; // ms; Firefox looks for the notification 3 s after the push
const quietly = { silent: true, renotify: false };

/** The conversation that a window shows as /c/ID, or else the start of its path. @param {WindowClient} page */
const placeOf = (page) => new URL(page.url).pathname.split("/").slice(0, 3).join("/");

/** The windows of the chat, without the console and other pages of this origin. */
async function chats() {
  const all = await clients.matchAll({ type: "window", includeUncontrolled: true });
  return all.filter((page) => /^\/($|c\/)/.test(placeOf(page)));
}

/** @param {PushEvent} event @returns {Notice} */
function noticeOf(event) {
  const blank = { user: "", conv: "", seq: 0, title: "chatnode", time: Date.now(), unread: 1, badge: NaN };
  try {
    return { ...blank, ...event.data?.json() };
  } catch {
    return blank;
  }
}

/** Switches to the device's language, or to English if its catalog is unavailable. */
async function selectLanguage() {
  const language = await deviceLanguage();
  if (catalog.language !== language) await loadLanguage(language, fetchCatalog);
  if (catalog.language !== language) await loadLanguage("en", fetchCatalog); // a proxy may have sent JSON that is not a catalog
}

/** Returns whether a tab or an earlier push has alerted the user to a message. If not, no tab will. @param {Notice} notice */
async function hasAlerted({ user, conv, thread, seq, time, read, scheduled }) {
  if (!conv || read || scheduled) return false;
  const fresh = await claimAlerts(user, [{ places: placesOf(conv, thread, !!thread), seq, time }]);
  return fresh.length === 0;
}

/** @param {Notice} notice @param {PrivateText} [privateText] */
async function show(notice, privateText) {
  const [choices, pages, shown] = await Promise.all([
    loadChoices(notice.user),
    chats().catch(() => []),
    registration.getNotifications().catch(() => []),
    selectLanguage().catch(() => {}),
  ]);
  // Plaintext for an encrypted conversation could only have been written by the server.
  if (isPrivate(notice.conv)) notice.text = notice.sealed && choices.text ? await privateText?.(notice) : undefined;
  const options = optionsOf(notice, choices);
  const old = shown.find(({ tag, data }) => tag === options.tag && !data?.read);
  if (old && old.data?.seq > notice.seq && (notice.read || old.data.time >= notice.time)) {
    // A late push must not displace a newer message.
    const { title, body, lang, dir, tag, data } = old;
    return registration.showNotification(title, { body, lang, dir, tag, data, ...quietly });
  }
  const watched = pages.some((page) => page.focused && placeOf(page) === options.data.path);
  if (old?.data?.seq >= notice.seq || watched || (await hasAlerted(notice))) Object.assign(options, quietly);
  if (notice.read) Object.assign(options, quietly, { body: t("notifications.alreadyRead"), data: { ...options.data, read: true } });
  await registration.showNotification(notice.title, options);

  if (notice.read) setTimeout(closeRetracted, linger, options.tag); // after the event, at whose end Chromium looks
  if (notice.badge >= 0) navigator.setAppBadge?.(notice.badge).catch(() => {});
  // Safari gets no retractions, but the counts tell when nothing is unread in other conversations.
  if (notice.badge <= notice.unread) {
    for (const other of shown) if (other.tag !== options.tag && !other.data?.scheduled && !(other.data?.time > notice.time)) other.close();
  }
  for (const page of pages) page.postMessage({ shown: true }); // it may have been read meanwhile
}

/** @param {string} tag */
async function closeRetracted(tag) {
  for (const one of await registration.getNotifications({ tag })) if (one.data?.read) one.close();
}

/** @param {string} path */
async function go(path) {
  const pages = await chats();
  const page = pages.find((one) => placeOf(one) === path) ?? pages[0];
  if (!page) return clients.openWindow(path);
  page.postMessage({ open: path });
  await page.focus().catch(() => clients.openWindow(path));
}

/** The browser has ended or replaced the subscription. If this fails, the next page tries again. */
async function renew() {
  const session = await Session.saved(location.origin, kept);
  if (!session) return;
  const push = await pushOf(session, registration);
  await ((await loadChoices(session.user)).push ? push.turnOn() : push.isOn());
}

let queue = Promise.resolve(); // one push at a time, since each looks at what the one before has shown

/** @param {PrivateText} [privateText] without it an encrypted message is shown as "New message" */
export function work(privateText) {
  scope.addEventListener("install", (event) => {
    scope.skipWaiting();
    event.waitUntil(renewFiles()); // now, since the browser may let the earlier worker stay active for minutes
  });
  scope.addEventListener("activate", (event) => event.waitUntil(clients.claim()));
  scope.addEventListener("message", (event) => event.data?.keep && event.waitUntil(keepFiles()));
  scope.addEventListener("fetch", serve);
  scope.addEventListener("push", (event) => {
    queue = queue.catch(() => {}).then(() => show(noticeOf(event), privateText));
    event.waitUntil(queue);
  });
  scope.addEventListener("pushsubscriptionchange", (event) => event.waitUntil(exclusively(renew)));
  scope.addEventListener("notificationclick", (event) => {
    event.notification.close();
    event.waitUntil(go(event.notification.data?.path ?? "/"));
  });
}
