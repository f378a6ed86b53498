// The settings page for the user's custom status and do not disturb.
import { html, useEffect, useState } from "../ui/view.js";
import { doNotDisturb, setDoNotDisturb, setStatus } from "../../sdk/availability.js";
import { Field } from "../ui/field.js";
import { useForm } from "../ui/form.js";
import { Switch } from "../ui/switch.js";
import { Form } from "./form.js";

/** @typedef {{model: import("../state/model.js").Model}} Props */

const hour = 3_600_000; // ms
const dateAndTime = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "short" });
const weekday = new Intl.DateTimeFormat(undefined, { weekday: "short", timeZone: "UTC" });
const weekdays = [1, 2, 3, 4, 5, 6, 0];
const nameOfDay = (/** @type {number} */ day) => weekday.format(Date.UTC(2023, 0, 1 + day)); // that year began on a Sunday

/** Returns the given hour of tomorrow in the local time zone. @param {number} now @param {number} hours */
const tomorrowAt = (now, hours) => new Date(now).setHours(24 + hours, 0, 0, 0);

/** @type {Record<string, (now: number) => number | undefined>} */
const expiries = {
  Never: () => undefined,
  "In 1 hour": (now) => now + hour,
  "In 4 hours": (now) => now + 4 * hour,
  "At midnight": (now) => tomorrowAt(now, 0),
  "In 1 week": (now) => now + 7 * 24 * hour,
};

/** @type {Record<string, (now: number) => number>} */
const pauses = { "For 1 hour": (now) => now + hour, "For 4 hours": (now) => now + 4 * hour, "Until tomorrow at 8:00": (now) => tomorrowAt(now, 8) };

/** @param {Props} props */
export const Availability = ({ model }) =>
  model.has("availability")
    ? [html`<${StatusForm} model=${model} />`, html`<${DoNotDisturb} model=${model} />`]
    : html`<p class="soft">This server must be upgraded before you can set a status or pause notifications.</p>`;

/** @param {Props} props */
function StatusForm({ model }) {
  const [stored, setStored] = useState(/** @type {any} */ ({}));
  const [form, bind, reset] = useForm({ emoji: "", text: "", ...stored, expiry: "" });
  useEffect(() => void model.session.http("GET", "/v1/profile").then(({ status = {} }) => setStored(status), () => {}), []);
  const save = async () => {
    const expires = form.expiry ? expiries[form.expiry](model.client.now()) : stored.expires_ms;
    const saved = await setStatus(model.session, { emoji: form.emoji, text: form.text, expires_ms: expires });
    setStored(saved);
    reset();
    model.people.doubt(model.me);
    return saved.text || saved.emoji ? "Your status is saved." : "Your status is cleared.";
  };
  const option = (/** @type {string} */ value, text = value) => html`<option value=${value} selected=${value === form.expiry}>${text}</option>`;
  const others = Object.keys(expiries).slice(stored.expires_ms ? 0 : 1);
  return html`<${Form} button="Save status" run=${save}>
    <${Field} ...${bind("text")} label="Status" maxlength="100" dir="auto" hint="Others see it in your profile. Leave it empty to clear it." />
    <${Field} ...${bind("emoji")} label="Emoji" maxlength="32" placeholder="🌴" />
    <div class="field"><label for="expiry">Clear the status</label>
      <select class="input" ...${bind("expiry")}>
        ${option("", stored.expires_ms ? dateAndTime.format(stored.expires_ms) : "Never")}${others.map((value) => option(value))}</select></div><//>`;
}

/** @param {Props} props */
function DoNotDisturb({ model }) {
  const [settings, setSettings] = useState(/** @type {any} */ (null));
  const [failure, setFailure] = useState("");
  const failed = (/** @type {Error} */ error) => setFailure(error.message);
  useEffect(() => void doNotDisturb(model.session).then(setSettings, failed), []);
  // Another device may have changed the other field since this page was opened.
  const save = async (/** @type {object} */ change) => {
    setSettings(await setDoNotDisturb(model.session, { ...(await doNotDisturb(model.session)), ...change }));
    setFailure("");
  };
  const problem = failure && html`<p class="note bad" role="alert">${failure}</p>`;
  if (!settings) return problem;
  const paused = settings.until_ms > model.client.now();
  const button = (/** @type {string} */ text, /** @type {(now: number) => number} */ until) =>
    html`<button class="btn s" onClick=${() => save({ until_ms: until(model.client.now()) }).catch(failed)}>${text}</button>`;
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const schedule = (/** @type {boolean} */ on) => save({ schedule: on ? { zone, days: weekdays, start: "22:00", end: "08:00" } : undefined }).catch(failed);
  return html`<div class="cards form do-not-disturb"><b>Do not disturb</b>
      <p role="status">${paused ? `Notifications are paused until ${dateAndTime.format(settings.until_ms)}.` : "Pause notifications on all your devices."}</p>
      <div class="choices">${paused ? button("Resume notifications", () => 0) : Object.entries(pauses).map(([text, until]) => button(text, until))}</div></div>
    ${problem}
    <ul class="rows"><${Switch} icon="clock" text="Quiet hours" more="Pause notifications on a weekly schedule" on=${!!settings.schedule}
      onChange=${schedule} /></ul>
    ${settings.schedule && html`<${ScheduleForm} schedule=${settings.schedule} zone=${zone} save=${save} />`}`;
}

/** @param {{schedule: any, zone: string, save: (change: object) => Promise<void>}} props */
function ScheduleForm({ schedule, zone, save }) {
  const [form, bind] = useForm({ start: schedule.start, end: schedule.end });
  const [days, setDays] = useState(/** @type {number[]} */ (schedule.days));
  const toggle = (/** @type {number} */ day) => setDays(days.includes(day) ? days.filter((other) => other !== day) : [...days, day]);
  const run = async () => {
    if (!days.length) throw new Error("Select at least one day.");
    await save({ schedule: { zone, days, start: form.start, end: form.end } });
    return "Your quiet hours are saved.";
  };
  return html`<${Form} button="Save quiet hours" run=${run}>
    <div class="seg weekdays" role="group" aria-label="Days on which quiet hours start">
      ${weekdays.map((day) => html`<button type="button" aria-pressed=${days.includes(day)} onClick=${() => toggle(day)}>${nameOfDay(day)}</button>`)}</div>
    <${Field} ...${bind("start")} label="From" type="time" required />
    <${Field} ...${bind("end")} label="To" type="time" required hint=${`The times are in the time zone ${schedule.zone}.`} /><//>`;
}
