// The text of the message that records a call, in the user's language. This is the only module of calls in the first load.
import { structureOf } from "../../sdk/index.js";
import { locale, t } from "../i18n/translate.js";

/** @import { CallSummary } from "../../sdk/index.js" */

const sign = "📞 ";

/** Formats a duration as in "3 min 20 sec", with at most two units. @param {number} ms */
function durationText(ms) {
  const seconds = Math.max(1, Math.floor(ms / 1000));
  const minutes = Math.floor(seconds / 60);
  const parts = minutes < 60 ? { minute: minutes, second: seconds % 60 } : { hour: Math.floor(minutes / 60), minute: minutes % 60 };
  return Object.entries(parts).filter(([, n]) => n > 0).map(([unit, n]) => n.toLocaleString(locale, { style: "unit", unit })).join(" ");
}

/** @param {CallSummary} summary */
function describe({ video, outcome, duration_ms: ms = 0 }) {
  if (outcome === "declined") return t("calls.declined");
  if (outcome === "missed") return video ? t("calls.missedVideo") : t("calls.missed");
  if (!outcome) return video ? t("calls.video") : t("calls.voice");
  const duration = durationText(ms);
  return video ? t("calls.videoLasted", { duration }) : t("calls.lasted", { duration });
}

/**
 * Recovers a summary from the English text that the server writes. That text is replicated state, so it does not change.
 * @param {string} text @returns {CallSummary | undefined}
 */
function summaryIn(text) {
  if (text === "Call") return {};
  if (text === "Missed call") return { outcome: "missed" };
  if (text === "Call declined") return { outcome: "declined" };
  const [lasted, hours = 0, minutes = 0, seconds = 0] = text.match(/^Call,(?= )(?: (\d\d?) h)?(?: (\d\d?) min)?(?: (\d\d?) s)?$/) ?? [];
  return lasted ? { outcome: "ended", duration_ms: (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds)) * 1000 } : undefined;
}

/**
 * Returns the translated text of a message that records a call, or undefined for any other message.
 * @param {any} message an entry with its note, or the last message of a row, which has neither a type nor metadata
 * @param {string} text its current text
 */
export function callText(message, text) {
  if (!text.startsWith(sign)) return undefined;
  const summary = message.type ? (message.note?.call ?? structureOf(message).call) : summaryIn(text.slice(sign.length));
  return summary && sign + describe(summary);
}
