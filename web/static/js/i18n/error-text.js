// Converts errors to messages for the user. The messages are in error-messages.js, which is not part of the first page load.
import { t } from "./translate.js";

/** @typedef {(error: any, nameOf?: (user: string) => string) => string | undefined} Explainer */

/** An error whose message is already translated. */
export class UserError extends Error {}

/** @type {Explainer} */
let explain = (error) => (error?.code === "unavailable" ? t("app.unreachable") : undefined);

/** Installs the function that knows the text of every error. @param {Explainer} explainer */
export const setExplainer = (explainer) => (explain = explainer);

/**
 * Returns a translated sentence that explains an error. It never returns the English message of the server or the SDK.
 * @param {any} error
 * @param {(user: string) => string} [nameOf] returns the display name of a user that the error refers to; the default is the user ID
 * @returns {string}
 */
export const errorText = (error, nameOf) => (error instanceof UserError ? error.message : (explain(error, nameOf) ?? t("error.unknown")));
