// The label of a streamed message that its author has not finished.
import { html, useEffect, useState } from "../ui/view.js";
import { t } from "../i18n/translate.js";

const interruptedAfter = 60_000; // ms without an update; the same as streamTimeout in the SDK

/** @param {{updated: number, client: {now(): number}}} props `updated` is the time of the message's latest update */
export function StreamStatus({ updated, client }) {
  const [checks, setChecks] = useState(0);
  const left = updated + interruptedAfter - client.now();
  useEffect(() => {
    if (left <= 0) return;
    const timer = setTimeout(() => setChecks(checks + 1), left);
    return () => clearTimeout(timer);
  }, [updated, checks, left > 0]); // a correction of the clock can make `left` positive again
  return left > 0
    ? html`<span class="stream-status writing">${t("messages.streaming")}</span>`
    : html`<span class="stream-status" title=${t("messages.interruptedHint")}>${t("messages.interrupted")}</span>`;
}
