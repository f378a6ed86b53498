// Turns errors into text for the user.
import { t } from "./translate.js";

/** An error whose message is already translated. */
export class UserError extends Error {}

/** Returns a translated sentence that explains an error. @param {any} error @returns {string} */
export const errorText = (error) => (error instanceof UserError ? error.message : t("error.unknown"));
