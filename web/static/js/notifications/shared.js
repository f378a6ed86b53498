// What the page and the service worker share about notifications: how they look, and what the user has chosen.
import { Push } from "../../sdk/push.js";
import { BrowserStorage } from "../../sdk/storage.js";
import { printable } from "../../sdk/names.js";
import { catalog, t } from "../i18n/translate.js";

/**
 * @typedef {object} Notice what the node pushes; docs/guides/push-notifications.md describes it
 * @property {string} user
 * @property {string} conv
 * @property {number} seq
 * @property {number} [thread] set for a reply that appears only in its thread
 * @property {string} title
 * @property {string} [from]
 * @property {string} [text]
 * @property {{text: string, sender: string, type: string, target?: number}} [sealed] in place of text, in an encrypted conversation
 * @property {number} time
 * @property {number} unread
 * @property {number} badge
 * @property {boolean} [read]
 * @property {string} [scheduled] the ID of the reminder or the failed scheduled message that it is about
 */

/**
 * @typedef {object} Choices of a user on this device
 * @property {boolean} push notify while the page is closed
 * @property {boolean} tab notify while it is in the background
 * @property {boolean} sound
 * @property {boolean} text show what was written
 */

export const kept = new BrowserStorage();

/** @type {Choices} */
export const usualChoices = { push: false, tab: true, sound: true, text: true };

/** @param {string} user @returns {Promise<Choices>} */
export async function loadChoices(user, otherwise = usualChoices) {
  return Object.assign({ ...otherwise }, await kept.get(`user/${user}/notifications`).catch(() => {}));
}

/** Stores only what has been chosen, so that the rest follows the defaults. @param {string} user @param {Partial<Choices>} change */
export async function saveChoices(user, change) {
  const key = `user/${user}/notifications`;
  await kept.get(key).then((chosen) => kept.set(key, Object.assign({}, chosen, change))).catch(() => {});
}

/**
 * Returns the language of the page that was loaded last on this device. The service worker cannot read the user's choice from
 * localStorage, and a tab that was opened before the choice changed still shows the previous language.
 * @returns {Promise<string>}
 */
export const deviceLanguage = async () => String((await kept.get("language").catch(() => {})) ?? catalog.language);

/** @param {import("../../sdk/session.js").Session} session @param {ServiceWorkerRegistration} worker */
export const pushOf = async (session, worker) => new Push(session, worker, { retract: true, locale: await deviceLanguage() });

/**
 * Changes the subscription while no other tab or worker does.
 * @template T @param {() => Promise<T>} change @returns {Promise<T>}
 */
export const exclusively = (change) => navigator.locks?.request("chatnode push", change) ?? change();

/** @param {Omit<Notice, "user" | "title" | "badge">} notice @param {Choices} choices */
export function optionsOf({ conv, seq, thread, from, text, unread, time, scheduled }, choices) {
  const hidden = scheduled ? t("push.openToSee") : unread > 1 ? t("push.newMessages", { count: unread }) : t("push.newMessage");
  const preview = (choices.text && text) || hidden;
  const place = thread ? `/thread/${seq}` : scheduled ? `/${seq}` : "";
  return {
    body: from ? t("push.withSender", { name: printable(from), text: preview }) : preview,
    lang: catalog.language,
    dir: /** @type {NotificationDirection} */ (catalog.dir === "rtl" ? "rtl" : "auto"),
    tag: scheduled || conv || "/", // a newer one takes its place
    renotify: true,
    requireInteraction: !!scheduled,
    timestamp: time,
    data: { path: conv && (seq || !scheduled) ? `/c/${encodeURIComponent(conv)}${place}` : "/", seq, thread, time, ...(scheduled && { scheduled }) },
  };
}

/** Returns whether another user has signed in since, and so owns the browser's subscription. @param {import("../../sdk/session.js").Session} session */
export async function isSuperseded(session) {
  const stored = /** @type {{user: string} | undefined} */ (await kept.get("session").catch(() => undefined));
  return session.stored && !!stored && stored.user !== session.user;
}
