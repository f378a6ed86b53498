// Keeps this browser subscribed for as long as the user wants it, and knows why it is not.
import { Observable } from "../lib/observable.js";
import { startWorker } from "../pwa/register-worker.js";
import { workers } from "../pwa/workers.js";
import { InPageNotifications } from "./in-page.js";
import { watchPermission } from "./permission.js";
import { exclusively, isSuperseded, loadChoices, pushOf, saveChoices, usualChoices } from "./shared.js";

/** @typedef {"insecure" | "iphone" | "private" | "refused" | "unanswered" | "unreachable" | "disabled" | "full" | "offline"} Obstacle */

const patience = 15_000; // ms; a browser that cannot reach its push service may never answer

const allowed = () => globalThis.Notification?.permission === "granted";

/** What is in the way before anything has been tried. @returns {Obstacle | undefined} */
function obstacleHere() {
  if (!isSecureContext) return "insecure";
  if (!workers() || !globalThis.PushManager || !globalThis.Notification) {
    const apple = /iPhone|iPad/.test(navigator.userAgent) || (/Macintosh/.test(navigator.userAgent) && navigator.maxTouchPoints > 1);
    return apple && !matchMedia("(display-mode: standalone)").matches ? "iphone" : "private";
  }
  return Notification.permission === "denied" ? "refused" : undefined;
}

/** @param {Error & {code?: string}} error @returns {Obstacle} */
function obstacleOf(error) {
  if (!(error instanceof DOMException)) return { forbidden: "disabled", too_large: "full" }[error.code] ?? "offline";
  // Chromium refuses in a private window with an AbortError, as it does without its push service.
  return /SecurityError|NotAllowedError|NotSupportedError|permission denied/.test(String(error)) ? "private" : "unreachable";
}

/** @template T @param {Promise<T>} work @returns {Promise<T>} */
const inTime = (work) =>
  Promise.race([work, new Promise((_, fail) => setTimeout(fail, patience, new DOMException("", "TimeoutError")))]);

export class Notifier extends Observable {
  #session;
  #alerts;
  #ended = new AbortController();
  #choices = usualChoices;
  subscribed = false;
  /** Whether the user waits for a subscription. */
  busy = false;
  /** @type {Obstacle | undefined} */
  obstacle;

  /** @param {import("../state/model.js").Model} model @param {(path: string) => void} go */
  constructor(model, go) {
    super();
    const { signal } = this.#ended;
    this.#session = model.session;
    this.#alerts = new InPageNotifications(model, go, () => this.#load(), signal);
    // An installed page stays open for weeks, and Safari does not say when it ends a subscription.
    document.addEventListener("visibilitychange", () => document.hidden || this.check(), { signal });
    addEventListener("online", () => this.check(), { signal });
    watchPermission(() => this.check(), signal);
  }

  close() {
    this.#ended.abort();
  }

  /**
   * Notifies of reminders and failed scheduled messages, unless a push does, and closes the notifications of those that were handled.
   * @param {import("../../sdk/scheduled.js").Scheduled[]} items @param {string[]} handled
   */
  async announceScheduled(items, handled) {
    if (handled.length) await this.#alerts.closeScheduled(handled);
    if (!this.subscribed) await Promise.all(items.map((item) => this.#alerts.announceScheduled(item)));
  }

  /** The choices as far as the browser lets them hold. */
  get choices() {
    return { ...this.#choices, tab: this.#choices.tab && allowed() };
  }

  /** Call it in the handler of a click. @param {Partial<import("./shared.js").Choices>} change */
  async choose(change) {
    if (change.sound) this.#alerts.chime.play();
    if ((change.push || change.tab) && !allowed()) {
      await globalThis.Notification?.requestPermission();
      if (!allowed()) {
        this.obstacle = obstacleHere() ?? "unanswered";
        return this.changed();
      }
    }
    await this.#load();
    // With both switches off, a subscription that has failed is not tried again.
    await this.#save(change.tab === false && !this.subscribed ? { ...change, push: false } : change);
    this.busy ||= !!change.push;
    this.changed();
    if ("push" in change || change.tab) await this.check(change.push === false);
  }

  /** Finds out whether there is a subscription, and renews one that was lost. @param {boolean} off ends it instead */
  async check(off = false) {
    await this.#load();
    this.obstacle = obstacleHere();
    try {
      this.subscribed = !this.obstacle && allowed() && (await exclusively(() => inTime(this.#subscribe(off))));
    } catch (error) {
      this.obstacle = obstacleHere() ?? obstacleOf(error); // the browser may have changed meanwhile, and a later check have said so
      this.subscribed &&= this.obstacle === "offline";
    }
    this.busy = false;
    this.changed();
  }

  async #subscribe(off) {
    if (await isSuperseded(this.#session)) return false;
    const push = await pushOf(this.#session, await startWorker());
    if (!off && !(await this.#load()).push) {
      const on = await push.isOn();
      if (on) await this.#save({ push: true }); // an earlier version has subscribed
      return on;
    }
    await (off ? push.turnOff() : push.turnOn());
    return !off;
  }

  /** Reads the choices again, since another tab may have changed them. */
  async #load() {
    this.#choices = await loadChoices(this.#session.user, this.#choices);
    return this.choices;
  }

  #save(change) {
    this.#choices = { ...this.#choices, ...change };
    return saveChoices(this.#session.user, change);
  }
}
