// The texts of the components, and their formatting with Intl.
import { catalogOf, isRightToLeft, pluralRuleOf } from "./languages.js";
import { commonTexts } from "./texts/common.js";
import { composerTexts } from "./texts/composer.js";
import { controlTexts } from "./texts/controls.js";
import { mediaTexts } from "./texts/media.js";
import { messageTexts } from "./texts/message.js";
import type { Plural } from "./texts/plural.js";
import { shellTexts } from "./texts/shell.js";

export type { Plural };

const partTexts = { ...shellTexts, ...messageTexts, ...composerTexts, ...controlTexts, ...mediaTexts };

/** The English texts of the components. Names in braces are placeholders. */
export const defaultTexts = { ...(partTexts as Partial<typeof partTexts>), ...commonTexts };

/** All texts of the components. */
export type Texts = typeof defaultTexts;

/** Formats texts and times for one locale. */
export interface Format {
  locale?: string;
  /** Set for a right-to-left language. Otherwise the components inherit their direction. */
  dir?: "rtl" | "ltr";
  /** Returns a text with its placeholders replaced. */
  text(key: Exclude<keyof Texts, "errors">, values?: Record<string, string | number>): string;
  /** Returns the explanation of an error. */
  error(error: { code?: string; reason?: string; args?: object } | undefined): string;
  number(value: number): string;
  time(ms: number): string;
  date(ms: number): string;
  /** Returns the time for today, and the date for any other day. */
  recent(ms: number): string;
}

/** Returns whether two times are on the same day in the device's time zone. */
export const sameDay = (a: number, b: number): boolean => new Date(a).toDateString() === new Date(b).toDateString();

/** Returns the formats of a locale. Without one, dates follow the browser's language, and plural forms follow English. */
export function formatOf(locale: string | undefined, texts: Partial<Texts> = {}): Format {
  const builtIn = (catalogOf(locale) ?? {}) as Partial<Texts>;
  const pluralOf = pluralRuleOf(locale);
  const number = new Intl.NumberFormat(locale).format;
  const time = new Intl.DateTimeFormat(locale, { timeStyle: "short" }).format;
  const shortDate = new Intl.DateTimeFormat(locale, { dateStyle: "short" }).format;
  // The isolates keep a right-to-left name from reordering the sentence around it.
  const shown = (value: unknown) => (typeof value === "number" ? number(value) : value ? `\u2068${value as string}\u2069` : "");
  const fill = (text: string, values: object = {}) => text.replace(/\{(\w+)\}/g, (_, name) => shown((values as Record<string, unknown>)[name]));
  return {
    locale,
    dir: isRightToLeft(locale) ? "rtl" : undefined,
    text(key, values) {
      const text = texts[key] ?? builtIn[key] ?? defaultTexts[key]!;
      return fill(typeof text === "string" ? text : (text[pluralOf(Number(values?.["count"]))] ?? text.other), values);
    },
    error({ reason = "", code = "", args } = {}) {
      const errors = { ...defaultTexts.errors, ...builtIn.errors, ...texts.errors };
      return fill(errors[reason] ?? errors[code] ?? errors["other"]!, args);
    },
    number,
    time,
    date: new Intl.DateTimeFormat(locale, { dateStyle: "long" }).format,
    recent: (ms) => (sameDay(ms, Date.now()) ? time(ms) : shortDate(ms)),
  };
}
