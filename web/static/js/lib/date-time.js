// This is separate from format.js because the first page load does not need it.
import { locale } from "../i18n/translate.js";

/** Formats a time as in "12 Dec 2026, 10:41". @param {number} ms */
export const dateAndTime = (ms) => new Date(ms).toLocaleString(locale, { dateStyle: "medium", timeStyle: "short" });
