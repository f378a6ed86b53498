// The settings page for the user's custom status and do not disturb.
import { html, useEffect, useState } from "../ui/view.js";
import { doNotDisturb, setDoNotDisturb, setStatus } from "../../sdk/availability.js";
import { errorText, UserError } from "../i18n/error-text.js";
import { locale, t } from "../i18n/translate.js";
import { dateAndTime } from "../lib/date-time.js";
import { clock } from "../lib/format.js";
import { Field } from "../ui/field.js";
import { useForm } from "../ui/form.js";
import { Switch } from "../ui/switch.js";
import { Form } from "./form.js";

/** @typedef {{model: import("../state/model.js").Model}} Props */

const hour = 3_600_000; // ms
const weekday = new Intl.DateTimeFormat(locale, { weekday: "short", timeZone: "UTC" });
const weekdays = [1, 2, 3, 4, 5, 6, 0];
const nameOfDay = (/** @type {number} */ day) => weekday.format(Date.UTC(2023, 0, 1 + day)); // that year began on a Sunday

/** Returns the given hour of tomorrow in the local time zone. @param {number} now @param {number} hours */
const tomorrowAt = (now, hours) => new Date(now).setHours(24 + hours, 0, 0, 0);

/** @type {Record<string, [label: string, expiry: (now: number) => number | undefined]>} */
const expiries = {
  never: [t("common.never"), () => undefined],
  hour: [t("availability.inOneHour"), (now) => now + hour],
  fourHours: [t("availability.inFourHours"), (now) => now + 4 * hour],
  midnight: [t("availability.atMidnight"), (now) => tomorrowAt(now, 0)],
  week: [t("availability.inOneWeek"), (now) => now + 7 * 24 * hour],
};

/** @type {[label: string, end: (now: number) => number][]} */
const pauses = [
  [t("availability.forOneHour"), (now) => now + hour],
  [t("availability.forFourHours"), (now) => now + 4 * hour],
  [t("availability.untilTomorrow", { time: clock(tomorrowAt(Date.now(), 8)) }), (now) => tomorrowAt(now, 8)],
];

/** @param {Props} props */
export const Availability = ({ model }) => [html`<${StatusForm} model=${model} />`, html`<${DoNotDisturb} model=${model} />`];

/** @param {Props} props */
function StatusForm({ model }) {
  const [stored, setStored] = useState(/** @type {any} */ ({}));
  const [form, bind, reset, typed] = useForm({ emoji: "", text: "", ...stored, expiry: "" });
  const read = async () => (await model.session.http("GET", "/v1/profile")).status ?? {};
  useEffect(() => void read().then(setStored, () => {}), []);
  const save = async () => {
    const { emoji = "", text = "", expires_ms: kept } = { ...(await read()), ...typed };
    const saved = await setStatus(model.session, { emoji, text, expires_ms: form.expiry ? expiries[form.expiry][1](model.client.now()) : kept });
    setStored(saved);
    reset();
    model.people.set(model.me, { ...model.people.profile(model.me), status: saved });
    return saved.text || saved.emoji ? t("availability.statusSaved") : t("availability.statusCleared");
  };
  const option = (/** @type {string} */ value, /** @type {string} */ text) => html`<option value=${value} selected=${value === form.expiry}>${text}</option>`;
  const others = Object.entries(expiries).slice(stored.expires_ms ? 0 : 1);
  return html`<${Form} button=${t("availability.saveStatus")} run=${save}>
    <${Field} ...${bind("text")} label=${t("availability.status")} maxlength="100" dir="auto" hint=${t("availability.statusHint")} />
    <${Field} ...${bind("emoji")} label=${t("availability.emoji")} maxlength="32" placeholder="🌴" />
    <div class="field"><label for="expiry">${t("availability.clearStatus")}</label>
      <select class="input" ...${bind("expiry")}>
        ${option("", stored.expires_ms ? dateAndTime(stored.expires_ms) : t("common.never"))}
        ${others.map(([value, [text]]) => option(value, text))}</select></div><//>`;
}

/** @param {Props} props */
function DoNotDisturb({ model }) {
  const [settings, setSettings] = useState(/** @type {any} */ (null));
  const [failure, setFailure] = useState("");
  const failed = (/** @type {Error} */ error) => setFailure(errorText(error));
  useEffect(() => void doNotDisturb(model.session).then(setSettings, failed), []);
  // Another device may have changed the other field since this page was opened.
  const save = async (/** @type {(current: any) => object} */ change) => {
    const current = await doNotDisturb(model.session);
    setSettings(await setDoNotDisturb(model.session, { ...current, ...change(current) }));
    setFailure("");
  };
  const problem = failure && html`<p class="note bad" role="alert">${failure}</p>`;
  if (!settings) return problem;
  const paused = settings.until_ms > model.client.now();
  const button = (/** @type {string} */ text, /** @type {(now: number) => number} */ until) =>
    html`<button class="btn s" onClick=${() => save(() => ({ until_ms: until(model.client.now()) })).catch(failed)}>${text}</button>`;
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const schedule = (/** @type {boolean} */ on) =>
    save((current) => ({ schedule: on ? (current.schedule ?? { zone, days: weekdays, start: "22:00", end: "08:00" }) : undefined })).catch(failed);
  return html`<div class="cards form do-not-disturb"><b>${t("availability.doNotDisturb")}</b>
      <p role="status">${paused ? t("availability.pausedUntil", { date: dateAndTime(settings.until_ms) }) : t("availability.pauseHint")}</p>
      <div class="choices">${paused ? button(t("availability.resume"), () => 0) : pauses.map(([text, until]) => button(text, until))}</div></div>
    ${problem}
    <ul class="rows"><${Switch} icon="clock" text=${t("availability.quietHours")} more=${t("availability.quietHoursHint")} on=${!!settings.schedule}
      onChange=${schedule} /></ul>
    ${settings.schedule && html`<${ScheduleForm} schedule=${settings.schedule} zone=${zone} save=${save} />`}`;
}

/** @param {{schedule: any, zone: string, save: (change: (current: any) => object) => Promise<void>}} props */
function ScheduleForm({ schedule, zone, save }) {
  const [, bind, reset, typed] = useForm({ start: schedule.start, end: schedule.end });
  const [chosenDays, setDays] = useState(/** @type {number[] | null} */ (null));
  const days = chosenDays ?? schedule.days;
  const toggle = (/** @type {number} */ day) => setDays(days.includes(day) ? days.filter((other) => other !== day) : [...days, day]);
  const run = async () => {
    if (!days.length) throw new UserError(t("availability.noDays"));
    await save((current) => ({ schedule: { ...(current.schedule ?? schedule), zone, ...typed, ...(chosenDays && { days }) } }));
    reset();
    setDays(null);
    return t("availability.quietHoursSaved");
  };
  return html`<${Form} button=${t("availability.saveQuietHours")} run=${run}>
    <div class="seg weekdays" role="group" aria-label=${t("availability.days")}>
      ${weekdays.map((day) => html`<button type="button" aria-pressed=${days.includes(day)} onClick=${() => toggle(day)}>${nameOfDay(day)}</button>`)}</div>
    <${Field} ...${bind("start")} label=${t("availability.from")} type="time" required />
    <${Field} ...${bind("end")} label=${t("availability.to")} type="time" required hint=${t("availability.timeZone", { zone: schedule.zone })} /><//>`;
}
