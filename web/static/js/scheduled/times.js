// The times that the dialog offers and shows. They are in the device's time zone, with the offset that applies on their own date.
import { locale } from "../i18n/translate.js";

const morningHour = 9;

/** Returns the morning of a later day. @param {number} now @param {number} days */
function morningAfter(now, days) {
  const today = new Date(now);
  return +new Date(today.getFullYear(), today.getMonth(), today.getDate() + days, morningHour);
}

/** @param {number} now @returns {{soon: number, hour: number, tomorrow: number, monday: number}} */
export const presetsAt = (now) => ({
  soon: now + 20 * 60_000,
  hour: now + 60 * 60_000,
  tomorrow: morningAfter(now, 1),
  monday: morningAfter(now, (8 - new Date(now).getDay()) % 7 || 7),
});

/** Returns the value of a datetime-local input. @param {number} ms */
export const inputValueOf = (ms) => new Date(ms - new Date(ms).getTimezoneOffset() * 60_000).toISOString().slice(0, 16);

/** Names the time zone as of a time, such as "Central European Summer Time". @param {number} ms */
export const zoneNameAt = (ms) =>
  new Intl.DateTimeFormat(locale, { timeZoneName: "long" }).formatToParts(ms).find(({ type }) => type === "timeZoneName")?.value;
