// Notifies of messages while the page is open, by the rules of push and without any push service. What the user is looking at stays silent.
// It also closes notifications, pushed ones too, once their messages have been read on any device.
import { threadOf, threadState } from "../../sdk/index.js";
import { doNotDisturb } from "../../sdk/availability.js";
import { addressedOf, isOutstanding, isSilenced, wantedOf } from "../../sdk/notify.js";
import { isCovered } from "../conversation/covered.js";
import { t } from "../i18n/translate.js";
import { inOneLine } from "../messages/markdown.js";
import { workers } from "../pwa/workers.js";
import { readReminded } from "../scheduled/reminded.js";
import { here, placeOf } from "../shell/place.js";
import { claimAlerts, placesOf } from "./alerted.js";
import { findNews, hasGrown } from "./news.js";
import { optionsOf } from "./shared.js";
import { NotificationSound } from "./sound.js";

/** @import { FeedRow } from "../../sdk/index.js" */

const gather = 1000; // ms in which a message may be read elsewhere, and further ones join it
const atOnceMax = 5; // group conversations without a mention or reply, as after the computer has slept
const groupsEvery = 10_000; // ms between two reads of the rule for groups

const inFront = () => document.visibilityState === "visible" && document.hasFocus();
const registration = () => workers()?.getRegistration().catch(() => {});

export class InPageNotifications {
  #model;
  #go;
  #choices;
  #signal;
  #timer;
  /** @type {Map<string, any> | undefined} the rows of the list at the last look */
  #rows;
  /** @type {Map<string, Notification>} those shown without a service worker */
  #own = new Map();
  #untidy = true;
  #groupsRead = 0; // when
  #thread = { address: "", root: 0 }; // the one that was open last
  chime = new NotificationSound();

  /**
   * @param {import("../state/model.js").Model} model @param {(path: string) => void} go
   * @param {() => Promise<import("./shared.js").Choices>} choices @param {AbortSignal} signal ends it
   */
  constructor(model, go, choices, signal) {
    this.#model = model;
    this.#go = go;
    this.#choices = choices;
    this.#signal = signal;
    const deaf = model.listen(() => this.#changed());
    const stopRetrying = model.client.on("current", () => this.#changed());
    const pushed = () => {
      this.#untidy = true;
      this.#changed();
    };
    workers()?.addEventListener("message", pushed, { signal });
    signal.addEventListener("abort", () => {
      deaf();
      stopRetrying();
      clearTimeout(this.#timer);
      this.#close(() => true, 0);
    });
    this.#changed();
  }

  #present() {
    return new Map([...this.#model.rooms].map(([conv, { row }]) => [conv, row]));
  }

  #changed() {
    if (!this.#model.loaded) return;
    this.#rows ??= this.#present(); // what was unread when the page was opened is no news
    this.#timer ??= setTimeout(() => this.#look(), inFront() ? gather / 4 : gather);
  }

  async #look() {
    const model = this.#model;
    const rows = this.#present();
    const before = this.#rows ?? rows;
    this.#rows = rows;
    this.#timer = undefined;
    const moved = [...rows.values()].filter((row) => row.conv && row !== before.get(row.conv));
    if (moved.length || this.#untidy) {
      this.#untidy = false;
      await this.#close(({ tag, data }) => {
        const row = rows.get(tag);
        return row?.conv && data && !isOutstanding(row, data, model.groups);
      }, model.unread);
    }
    const grown = moved.filter((row) => hasGrown(row, before.get(row.conv))).sort((a, b) => a.time - b.time);
    if (!grown.length) return;
    const open = grown.find(({ conv }) => conv === model.open?.id);
    const seesTimeline = !!open && inFront() && (await this.#silenceVisible(open));
    const elsewhere = grown.filter((row) => row !== open || !seesTimeline || row.threads);
    if (elsewhere.length && Date.now() - this.#groupsRead > groupsEvery) {
      this.#groupsRead = Date.now();
      await model.loadGroups().catch(() => {}); // a hidden page does not read it by itself
    }
    const news = elsewhere.filter((row) => !isSilenced(row, model.groups, model.client.now()) && (wantedOf(row, model.groups) || row.here));
    const omitted = news.filter((row) => row.kind !== "direct" && !addressedOf(row) && !row.here).slice(0, -atOnceMax);
    for (const row of news.filter((one) => !omitted.includes(one))) {
      const old = before.get(row.conv);
      await this.#announce(row, old).catch((error) => error.retry && this.#rows?.set(row.conv, old)); // the next look tries again
    }
  }

  /**
   * Keeps all tabs quiet about the part of the open conversation that the user sees. This tab looks sooner than those in the background.
   * Returns whether that part includes the end of the main timeline.
   * @param {FeedRow} row
   */
  async #silenceVisible({ conv, head, time }) {
    const { client, me, open } = this.#model;
    const seesTimeline = !isCovered() && !open.log.reading;
    const address = here();
    const { panel, of } = placeOf(address);
    if (panel === "thread" && this.#thread.address !== address) {
      await threadState(client, conv, of).then(({ thread }) => (this.#thread = { address, root: thread }), () => {}); // then its replies alert
    }
    const places = placesOf(conv, this.#thread.address === address ? this.#thread.root : 0, !seesTimeline);
    await claimAlerts(me, places.map((place) => ({ places: [place], seq: head, time })));
    return seesTimeline;
  }

  /** @param {(notification: Notification) => boolean} over @param {number} badge */
  async #close(over, badge) {
    navigator.setAppBadge?.(badge).catch(() => {});
    const shown = await (await registration())?.getNotifications?.().catch(() => {});
    for (const one of [...(shown ?? []), ...this.#own.values()].filter(over)) {
      one.close();
      this.#own.delete(one.tag);
    }
  }

  /** @param {FeedRow} row @param {FeedRow} [old] */
  async #announce(row, old) {
    const { conv } = row;
    const model = this.#model;
    const room = model.room(conv);
    const choices = await this.#choices();
    const messages = choices.tab ? await findNews(model, row, old) : [];
    if (!messages.length || (await doNotDisturb(model.session)).active) return;
    const positions = messages.map((message) => {
      const { seq, time, only } = message;
      return { message, seq, time, thread: only && threadOf(message), places: placesOf(conv, threadOf(message), !!only) };
    });
    const [first] = await claimAlerts(model.me, positions.filter((one) => isOutstanding(room.row, one, model.groups)));
    if (!first) return;
    const { message, seq, time, thread } = first;
    const { sender } = message;
    const profile = await model.session.http("GET", `/v1/users/${encodeURIComponent(sender)}`).catch(() => ({}));
    if (this.#signal.aborted) return;
    const unread = row.unread + (row.threads ?? 0);
    const silent = !choices.sound || (await this.chime.play());
    const name = profile.name || sender;
    const notice = { conv, seq, thread, time, unread, from: room.direct ? "" : name, text: inOneLine(message) };
    await this.#show(room.direct ? name : model.title(room), { ...optionsOf(notice, choices), silent });
  }

  /** Notifies of a reminder that is due or a scheduled message that has failed. @param {import("../../sdk/scheduled.js").Scheduled} item */
  async announceScheduled({ id, version, kind, conv = "", target = 0, text: note }) {
    const choices = await this.#choices();
    const isFirst = async () => (await claimAlerts(this.#model.me, [{ places: [id], seq: version, time: 0 }])).length > 0;
    if (!choices.tab || !(await isFirst()) || (await doNotDisturb(this.#model.session)).active) return;
    const silent = !choices.sound || (await this.chime.play());
    const { client, people } = this.#model;
    const quote = kind === "reminder" && target ? await readReminded(client, conv, target).catch(() => null) : null;
    const quoted = quote?.sender ? t("push.withSender", { name: people.name(quote.sender), text: quote.text }) : quote?.text;
    const text = [note, quoted].filter(Boolean).join("\n");
    const options = optionsOf({ conv, seq: target, text, unread: 0, time: Date.now(), scheduled: id }, choices);
    await this.#show(kind === "message" ? t("push.scheduledFailed") : t("push.reminder"), { ...options, silent });
  }

  /** @param {string[]} ids of reminders and scheduled messages */
  closeScheduled(ids) {
    return this.#close(({ tag }) => ids.includes(tag), this.#model.unread);
  }

  /** @param {string} title @param {NotificationOptions} options */
  async #show(title, options) {
    const worker = await registration();
    if (worker?.active) return worker.showNotification(title, options); // Android has no other way
    const own = new Notification(title, options);
    own.onclick = () => {
      focus();
      this.#go(options.data.path);
    };
    this.#own.set(own.tag, own);
  }
}
