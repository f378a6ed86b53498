// Formats times, sizes and measurements for the console.
import { locale, t } from "../i18n/translate.js";
import { count, withUnit } from "../lib/format.js";

/** Times use the 24-hour clock, as the logs do. @param {Intl.DateTimeFormatOptions} options */
const dateFormat = (options) => new Intl.DateTimeFormat(locale, { hourCycle: "h23", ...options }).format;

export const dateOf = dateFormat({ dateStyle: "medium" });
export const minuteOf = dateFormat({ timeStyle: "short" });
export const secondOf = dateFormat({ timeStyle: "medium" });
export const dateAndMinuteOf = dateFormat({ dateStyle: "medium", timeStyle: "short" });
export const dateAndSecondOf = dateFormat({ dateStyle: "medium", timeStyle: "medium" });

export const percent = new Intl.NumberFormat(locale, { style: "percent" }).format;
const tenths = new Intl.NumberFormat(locale, { maximumFractionDigits: 1 }).format;

/** Formats a measurement, with one decimal if it is below 10. @param {number | null | undefined} n */
export const short = (n) => (n == null ? "–" : n >= 10 ? count(Math.round(n)) : tenths(n));

/** Formats a size in binary units, which Intl does not have. @param {number} bytes */
export function size(bytes) {
  if (bytes >= 2 ** 30) return t("console.gibibytes", { value: short(bytes / 2 ** 30) });
  if (bytes >= 2 ** 20) return t("console.mebibytes", { value: Math.round(bytes / 2 ** 20) });
  return t("console.kibibytes", { value: Math.ceil(bytes / 1024) });
}

/** Formats a duration in whole minutes, hours or days. @param {number} ms */
export function span(ms) {
  const minutes = Math.max(1, Math.floor(ms / 6e4));
  if (minutes < 120) return withUnit(minutes, "minute");
  return minutes < 2880 ? withUnit(Math.floor(minutes / 60), "hour") : withUnit(Math.floor(minutes / 1440), "day");
}

/** Joins items as in "read, send". @param {string[]} items */
export const shortList = (items) => new Intl.ListFormat(locale, { style: "narrow" }).format(items);

const listedMax = 32;
const examples = 3;

/** Replaces most of a long list with a count, as in "n1, n2, n3 and 680 more". @param {string[]} items */
export const abridged = (items) =>
  items.length > listedMax ? [...items.slice(0, examples), t("console.more", { number: count(items.length - examples) })] : items;
