import { locale } from "../i18n/translate.js";

const format = new Intl.DateTimeFormat(locale, { dateStyle: "medium", timeStyle: "short" });

/** Formats the time at which a restriction or an invite link expires. @param {number} ms */
export const deadline = (ms) => format.format(ms);
