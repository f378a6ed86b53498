// Reads the English times of /remind, such as "in 20 minutes" and "on Friday at 3pm", in the device's time zone.

const weekdays = ["sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday"];
const months = ["january", "february", "march", "april", "may", "june", "july", "august", "september", "october", "november", "december"];
/** @type {Record<string, number>} */
const amounts = { "half an": 0.5, an: 1, a: 1, one: 1, two: 2, three: 3, four: 4, five: 5, ten: 10 };
/** @type {Record<string, number>} */
const unitMs = { s: 1000, m: 60_000, h: 3_600_000 };
/** @type {Record<string, number>} */
const namedHours = { morning: 9, noon: 12, afternoon: 15, evening: 18, night: 20, tonight: 20, midnight: 24 };

const amount = `(?<amount>\\d{1,4}(?:\\.\\d+)?|(?:${Object.keys(amounts).join("|")})(?= )) ?`;
const monthNames = months.flatMap((name) => [name, name.slice(0, 3)]).join("|");
const month = `(?<month>${monthNames})`;
const dayOfMonth = "(?<date>\\d\\d?)(?:st|nd|rd|th)?";
const partOfDay = "(?<part>morning|afternoon|evening|night)";

const delays = [`in ${amount}(?<unit>s|secs?|seconds?|m|mins?|minutes?|h|hrs?|hours?)`];
const days = [
  `in ${amount}(?<unit>d|days?|w|weeks?)`,
  `(?:on |next |this )?(?<word>today|tomorrow|next week|${weekdays.join("|")})(?: ${partOfDay})?`,
  `(?:on|next|this) (?<word>${weekdays.map((name) => name.slice(0, 3)).join("|")})(?: ${partOfDay})?`,
  "(?<part>tonight)",
  `this ${partOfDay}`,
  "(?:on )?(?<year>\\d{4})-(?<month>\\d\\d)-(?<date>\\d\\d)",
  `(?:on )?${month} ${dayOfMonth}(?:,? (?<year>\\d{4}))?`,
  `(?:on )?${dayOfMonth} ${month}(?: (?<year>\\d{4}))?`,
];
const clocks = [
  "(?:at )?(?<hour>\\d\\d?)(?::(?<minute>\\d\\d))? ?(?<half>am|pm)",
  "(?:at )?(?<hour>\\d\\d?):(?<minute>\\d\\d)",
  "at (?<hour>\\d\\d?)",
  "(?:at )?(?<part>noon|midnight)",
];

// Words in a note that may belong to its time. Setting the reminder without them could pick the wrong day, or drop a repetition.
const timeWords = [
  "every\\w*(?<!everyone|everybody|everything|everywhere)", "each", "daily", "(?:bi)?weekly", "(?:hour|month|quarter|year|night)ly", "annually",
  "(?:week)?(?:days?|ends?)(?<!\\bends?)", "(?:hour|minute|min|week|month|year|quarter)s?", "today", "tomm?orr?ow", "tmrw?", "yesterday", "eo[dwm]", "half",
  ...Object.keys(namedHours), ...weekdays.map((name) => `${name}s?`), "mon|tues?|wed|thur?s?|fri|sat|sun", "christmas|easter",
  "(?:at|around|by|before|after|until) (?:\\d\\d?|one|two|three|four|five|six|seven|eight|nine|ten|eleven|twelve|breakfast|lunch|dinner|work)",
  `(?:${monthNames})\\.? \\d\\d?`, `\\d\\d?\\.? (?:of )?(?:${monthNames})`, `in (?:${monthNames})`,
  "\\d\\d?(?:st|nd|rd|th)", "\\d{1,4}[/.-]\\d\\d?", "\\d\\d?:\\d\\d", "\\d+ ?(?:[ap]m|m|h|d|w)", "utc|gmt|[ecmp][sd]?t|ces?t|[bi]st",
];
const mentionsTime = new RegExp(`\\b(?:${timeWords.join("|")})\\b`, "i");
// In "prepare slides for Friday", the day belongs to the note.
const endsUnfinished = /\b(?:for|by|before|after|until|till|since|from|of|about|next|last|this|the|and|or)$/i;

/** @typedef {Record<string, string>} Fields the named groups that have matched, in lower case */

/** Returns the start of a day, which is invalid if there is no such date. @param {Fields} day @param {number} now */
function dateOf(day, now) {
  const today = new Date(new Date(now).setHours(0, 0, 0, 0));
  if (day.month) {
    const index = /\d/.test(day.month) ? Number(day.month) - 1 : months.findIndex((name) => name.startsWith(day.month));
    const inYear = (/** @type {number} */ year) => new Date(year, index, Number(day.date));
    const year = today.getFullYear();
    const date = inYear(day.year ? Number(day.year) : year + Number(inYear(year) < today));
    return date.getMonth() === index ? date : new Date(NaN);
  }
  const weekday = weekdays.findIndex((name) => name.startsWith(day.word === "next week" ? "monday" : day.word));
  let ahead = day.word === "tomorrow" ? 1 : 0;
  if (weekday >= 0) ahead = (weekday - today.getDay() + 7) % 7 || 7;
  if (day.unit) ahead = amountOf(day) * (day.unit[0] === "w" ? 7 : 1);
  return new Date(today.setDate(today.getDate() + ahead));
}

/** @param {Fields} fields */
const amountOf = (fields) => amounts[fields.amount] ?? Number(fields.amount);

/** Returns the hours that a time can mean, the likeliest first. "At 3" is in the afternoon. @param {Fields} clock @param {string} [part] of the day */
function hoursOf(clock, part) {
  if (!clock.hour) return [namedHours[clock.part ?? part ?? "morning"]];
  const hour = Number(clock.hour);
  if (hour > (clock.half ? 12 : 23) || Number(clock.minute) > 59) return [];
  if (clock.half) return [(hour % 12) + (clock.half === "pm" ? 12 : 0)];
  if (hour >= 12 || clock.hour[0] === "0" || part === "morning") return [hour];
  return part || hour < 7 ? [hour + 12] : [hour, hour + 12];
}

/** Returns the first future time that fits. @param {Fields | undefined} day @param {Fields | undefined} clock @param {number} now */
function timeOf(day, clock, now) {
  if (!day && !clock) return undefined;
  const dates = (day ? [day] : [{}, { word: "tomorrow" }]).map((one) => dateOf(one, now));
  const hours = hoursOf(clock ?? {}, day?.part);
  return dates.flatMap((date) => hours.map((hour) => new Date(date).setHours(hour, Number(clock?.minute ?? 0)))).find((time) => time > now);
}

/** @param {string} text */
const noteOf = (text) => text.replace(/^(?:to|about|that)\s+/i, "").replace(/^["“]([^"”]*)["”]$/, "$1");

/**
 * Splits "me to call Bob tomorrow" into a note and a time, which may stand before or after the note. Without a single time in the future,
 * or if the note could change its meaning, `due` is undefined and the note keeps all words.
 * @param {string} request @param {number} now @returns {{note: string, due?: number}}
 */
export function parseReminder(request, now) {
  const whole = request.replace(/^me(?:\s+|$)/i, "");
  let rest = whole;
  /** Removes the first match from either end of the text. @param {string[]} patterns @returns {Fields | undefined} */
  const take = (patterns) => {
    const anchored = [...patterns.map((pattern) => `^${pattern}[,:]?(?:\\s|$)`), ...patterns.map((pattern) => `\\s${pattern}[.!]?$`)];
    const found = anchored.map((pattern) => new RegExp(pattern, "i")).find((pattern) => pattern.test(rest));
    if (!found) return undefined;
    const fields = found.exec(rest.toLowerCase())?.groups;
    rest = rest.replace(found, "").trim();
    return fields;
  };
  const delay = take(delays);
  const [first, clock] = delay ? [] : [take(days), take(clocks)];
  const due = delay ? Math.round(now + amountOf(delay) * unitMs[delay.unit[0]]) : timeOf(first ?? take(days), clock, now);
  const unquoted = rest.replace(/["“][^"”]*["”]/g, '""');
  return due && due > now && !mentionsTime.test(unquoted) && (delay || !endsUnfinished.test(unquoted)) ? { note: noteOf(rest), due } : { note: noteOf(whole) };
}
