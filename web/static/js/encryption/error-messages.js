// Adds to `errorText` the details of encryption errors that only the web client has: the browser's limitations and the names of users.
import { errorText, UserError } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";

/** @import { Model } from "../state/model.js" */

export const unreviewed = t("encryption.beta");

export const obstacles = { insecure: t("encryption.needsHTTPS"), old: t("encryption.needsNewerBrowser"), unstored: t("encryption.needsStorage") };

/** @param {Model} model @param {string[]} users the users who have no encryption keys yet */
export const cannotJoin = (model, users) => errorText({ code: "no_keys", users }, (user) => model.people.name(user));

/**
 * Wraps an error of the SDK in one whose message can be shown to the user.
 * @param {any} error
 * @param {Model} model
 * @param {Record<string, string>} own the error messages that are specific to one action, by error code
 * @returns {UserError & {code?: string}}
 */
export function explain(error, model, own = {}) {
  const { code, reason, args } = error;
  const obstacle = model.privacy?.obstacle;
  const text = obstacle ? obstacles[obstacle] : (own[code] ?? errorText(error, (user) => model.people.name(user)));
  return Object.assign(new UserError(text, { cause: error }), { code, reason, args });
}
