// Decides under which day a message appears. Messages that an import appended after newer entries get headings of their own.
import { isImported, writtenAt } from "../../sdk/index.js";
import { t } from "../i18n/translate.js";
import { day, dayName } from "../lib/format.js";

// A deleted message has lost its original time. It borrows that of the previous one, so that it stays under the same heading.
const borrowed = new WeakMap();
const timeOf = (item) => borrowed.get(item) ?? writtenAt(item);
const isLate = (item) => timeOf(item) < item.time;

/** Call this for each item, in order, before the other functions. */
export function borrowTime(item, before) {
  if (item.type === "erased" && isImported(item) && before?.time === item.time && isLate(before)) borrowed.set(item, timeOf(before));
}

export const isUndated = (item) => borrowed.has(item);
export const newDay = (before, item) => !before || day(timeOf(before)) !== day(timeOf(item)) || isLate(before) !== isLate(item);
export const dayHeading = (item) => (isLate(item) ? t("messages.importedDay", { date: dayName(timeOf(item)) }) : dayName(item.time));
