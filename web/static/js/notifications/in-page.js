// Notifies of messages while the page is open, by the rules of push and without any push service. The conversation in front stays silent.
// It also closes notifications, pushed ones too, once their messages have been read on any device.
import { isImported, notifyOf, threadOf, wantedOf } from "../../sdk/index.js";
import { doNotDisturb } from "../../sdk/availability.js";
import { entryOf } from "../../sdk/state/entries.js";
import { isCovered } from "../conversation/covered.js";
import { t } from "../i18n/translate.js";
import { inOneLine } from "../messages/markdown.js";
import { workers } from "../pwa/workers.js";
import { readReminded } from "../scheduled/reminded.js";
import { optionsOf } from "./shared.js";
import { NotificationSound } from "./sound.js";

const gather = 1000; // ms in which a message may be read elsewhere, and further ones join it
const claimFor = 120_000; // ms; timers of hidden tabs may be a minute late
const newestMax = 10; // messages among which one to show is looked for
const atOnceMax = 5; // conversations, as after the computer has slept
const groupsEvery = 10_000; // ms between two reads of the rule for groups
const hereFor = 300_000; // ms; an older @here was for those who were there then

const inFront = () => document.visibilityState === "visible" && document.hasFocus();
const isNews = (row, groups) =>
  !row.deleted && !row.hidden && row.role !== "none" && !(row.muted_until > Date.now()) &&
  (wantedOf(row, groups) > 0 || (row.here > 0 && notifyOf(row, groups) !== "none"));

/** Whether a new entry has added an unread mention. If that entry is an edit, the mention is in an older message. */
const gainedMention = (row, old) => row.head > old?.head && row.mentions > (old.mentions ?? 0) && (row.read ?? 0) >= (old.read ?? 0);

/** Whether the message of a notification has been read, or is gone. */
function isOver(row, { seq, thread }, groups) {
  if (row.deleted) return true;
  if (row.head < seq) return false; // a push may be ahead of the list
  if (thread) return !(row.threads > 0 && row.answer >= seq);
  const addressed = notifyOf(row, groups) === "all" || row.mentions > 0 || row.answer > 0 || row.here > 0;
  return row.read >= seq || !row.unread || row.role === "none" || !addressed;
}
const registration = () => workers()?.getRegistration().catch(() => {});

/** Resolves to true in the first tab that asks for this name. @param {string} name */
function claim(name) {
  if (!navigator.locks) return true;
  return new Promise((answer) => {
    const hold = (lock) => {
      answer(!!lock);
      return lock && new Promise((release) => setTimeout(release, claimFor));
    };
    navigator.locks.request(`chatnode alert ${name}`, { ifAvailable: true }, hold).catch(() => answer(true));
  });
}

const claimRow = ({ conv, msg_no }) => claim(`${conv} ${msg_no}`);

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
    const pushed = () => {
      this.#untidy = true;
      this.#changed();
    };
    workers()?.addEventListener("message", pushed, { signal });
    signal.addEventListener("abort", () => {
      deaf();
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
    const rows = this.#present();
    const before = this.#rows ?? rows;
    this.#rows = rows;
    this.#timer = undefined;
    const moved = [...rows.values()].filter((row) => row.conv && row !== before.get(row.conv));
    if (moved.length || this.#untidy) {
      this.#untidy = false;
      await this.#close(({ tag, data }) => {
        const row = rows.get(tag);
        return row && isOver(row, data ?? {}, this.#model.groups);
      }, this.#model.unread);
    }
    const mentioned = (row) => notifyOf(row, this.#model.groups) === "mentions" && gainedMention(row, before.get(row.conv));
    const grown = moved.filter((row) => row.msg_no > (before.get(row.conv)?.msg_no ?? 0) || mentioned(row)).sort((a, b) => a.time - b.time);
    const model = this.#model;
    const watched = grown.find((row) => inFront() && row.conv === model.open?.id && !isCovered());
    if (watched) claimRow(watched); // this tab is quicker than the others, and keeps them quiet
    const elsewhere = grown.filter((row) => row !== watched);
    if (elsewhere.length && Date.now() - this.#groupsRead > groupsEvery) {
      this.#groupsRead = Date.now();
      await model.loadGroups().catch(() => {}); // a hidden page does not read it by itself
    }
    for (const row of elsewhere.filter((one) => isNews(one, model.groups)).slice(-atOnceMax)) {
      await this.#announce(row, mentioned(row) ? (row.read ?? 0) : (before.get(row.conv)?.head ?? 0)).catch(() => {}); // the list shows it anyway
    }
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

  /** Of what is unread after a seq: the newest mention, else answer, else @here, else, if the user wants all, the newest message. */
  async #message(row, after) {
    const { client, me, groups } = this.#model;
    const isBlocked = (user) => this.#model.rooms.get(this.#model.directID(user))?.row.blocked;
    const all = notifyOf(row, groups) === "all";
    const [mention] = row.mentions ? (await client.mentions({ conv: row.conv, limit: 1 })).hits : [];
    const addressed = [mention?.seq > row.read && mention.seq, (row.threads || !all) && row.answer, row.here].find((seq) => seq > after);
    if (!addressed && !all) return undefined;
    const view = !addressed && this.#model.room(row.conv).threaded ? "timeline" : "messages";
    const [newest, known] = [addressed ?? row.head, entryOf(row)];
    const read = () => client.history(row.conv, { view, before: newest + 1, limit: addressed ? 1 : newestMax });
    const { entries, notes = [] } = known && known.seq === newest && known.sender !== me ? { entries: [known] } : await read();
    const notesToSelf = row.conv === this.#model.directID(me); // only scheduled messages are unread there
    const message = entries
      .filter((entry) => !isImported(entry))
      .map((entry) => ({ ...entry, ...notes.find(({ seq }) => seq === entry.seq) }))
      .findLast(({ type, seq, sender, erased }) => type === "message" && seq > after && (sender !== me || notesToSelf) && !erased && !isBlocked(sender));
    return !all && addressed === row.here && client.now() - message?.time > hereFor ? undefined : message;
  }

  async #announce(row, after) {
    const { conv } = row;
    const unread = row.unread + (row.threads ?? 0);
    const choices = await this.#choices();
    const message = choices.tab && (await claimRow(row)) && (await this.#message(row, after));
    if (message?.only && inFront() && conv === this.#model.open?.id) return; // probably in the thread that covers its conversation
    // A tab that looks later has a newer row, and may find the same mention in it.
    if (!message || !(await claim(`${conv} seq ${message.seq}`))) return;
    if (this.#model.has("availability") && (await doNotDisturb(this.#model.session)).active) return;
    const room = this.#model.room(conv);
    const { seq, time, sender } = message;
    const profile = await this.#model.session.http("GET", `/v1/users/${encodeURIComponent(sender)}`).catch(() => ({}));
    const thread = message.only && threadOf(message);
    if (this.#signal.aborted || isOver(room.row, { seq, thread }, this.#model.groups)) return;
    const silent = !choices.sound || (await this.chime.play());
    const name = profile.name || sender;
    const notice = { conv, seq, thread, time, unread, from: room.direct ? "" : name, text: inOneLine(message) };
    await this.#show(room.direct ? name : this.#model.title(room), { ...optionsOf(notice, choices), silent });
  }

  /** Notifies of a reminder that is due or a scheduled message that has failed. @param {import("../../sdk/scheduled.js").Scheduled} item */
  async announceScheduled({ id, version, kind, conv = "", target = 0, text: note }) {
    const choices = await this.#choices();
    if (!choices.tab || !(await claim(`${id} ${version}`)) || (await doNotDisturb(this.#model.session)).active) return;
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
