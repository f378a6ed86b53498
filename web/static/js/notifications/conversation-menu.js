// The notification settings of a conversation. The same menu opens from the chat list, the details panel and a profile card.
import { html, useState } from "../ui/view.js";
import { notifyOf } from "../../sdk/index.js";
import { mutedForever } from "../../sdk/notify.js";
import { hasUnread, markConversationsRead } from "../../sdk/state/mark-read.js";
import { markUnread } from "../conversation/unread-mark.js";
import { errorText } from "../i18n/error-text.js";
import { locale, t } from "../i18n/translate.js";
import { clock, day } from "../lib/format.js";
import { Icon } from "../ui/icons.js";
import { Menu } from "../ui/menu.js";

/** @import { Model } from "../state/model.js" */
/** @import { Room } from "../state/room.js" */

const hour = 3_600_000; // ms
const morning = 8; // o'clock, on this device

const names = { all: t("notifications.all"), mentions: t("notifications.mentions"), none: t("notifications.muted") };

/** Eight o'clock on the next day of this device. In the small hours that is the coming morning. @param {number} now */
export function tomorrow(now) {
  const then = new Date(now);
  if (then.getHours() >= morning / 2) then.setDate(then.getDate() + 1);
  return then.setHours(morning, 0, 0, 0);
}

/** Returns the setting in effect: a notification level, or "timed" during a temporary mute. @param {Model} model @param {Room} room */
function settingOf(model, room) {
  if (!room.muted) return notifyOf({ ...room.row, ...(room.direct && { kind: "direct" }) }, model.groups); // it may have no row yet
  return Number(room.row.muted_until) >= mutedForever ? "none" : "timed";
}

/** Describes the setting in effect, briefly enough for one line of a menu. @param {Model} model @param {Room} room */
function notifyText(model, room) {
  const setting = settingOf(model, room);
  if (setting !== "timed") return names[setting];
  const until = Number(room.row.muted_until);
  const date = (options) => new Date(until).toLocaleDateString(locale, options);
  if (until - Date.now() > 48 * hour) return t("notifications.mutedUntilDate", { date: date({ dateStyle: "short" }) });
  if (day(until) === day(Date.now())) return t("notifications.mutedUntilTime", { time: clock(until) });
  return t("notifications.mutedUntilWeekday", { weekday: date({ weekday: "short" }), time: clock(until) });
}

/**
 * The entries of a `Menu`. The setting in effect is checked.
 * @param {Model} model @param {Room} room @param {(message: string) => void} [onFailure]
 */
export function notifyActions(model, room, onFailure = () => {}) {
  const current = settingOf(model, room);
  const choice = (text, settings, on = false) => ({
    icon: on ? "check" : "none",
    text,
    on,
    run: () => room.set(settings()).catch((error) => onFailure(errorText(error))),
  });
  const level = (notify) => () => ({ muted_until: 0, notify });
  const own = !room.direct && (room.row.notify ?? "default") !== "default";
  return [
    choice(names.all, level(room.direct ? "default" : "all"), current === "all"),
    !room.direct && choice(names.mentions, level("mentions"), current === "mentions"),
    current === "timed" && choice(notifyText(model, room), () => ({ muted_until: room.row.muted_until }), true),
    choice(t("notifications.muteForHour"), () => ({ muted_until: Math.round(model.client.now()) + hour })),
    choice(t("notifications.muteUntilTomorrow"), () => ({ muted_until: tomorrow(Date.now()) })),
    choice(t("notifications.mute"), () => ({ muted_until: mutedForever }), current === "none"),
    own && choice(t("notifications.useDefault"), level("default")),
  ].filter(Boolean);
}

/** A row of the details that opens the list. @param {{model: Model, room: Room, onFailure: (message: string) => void}} props */
export function NotifyRow({ model, room, onFailure }) {
  const [open, setOpen] = useState(false);
  return html`<li><button class="rowb" aria-haspopup="menu" aria-expanded=${open} onClick=${() => setOpen(!open)}>
      <${Icon} name=${room.muted ? "mute" : "bell"} /><span class="grow">${t("common.notifications")}<small>${notifyText(model, room)}</small></span></button>
    ${open && html`<${Menu} label=${t("common.notifications")} actions=${notifyActions(model, room, onFailure)} onClose=${() => setOpen(false)} />`}</li>`;
}

/**
 * What can be done with a conversation without opening it.
 * @param {{model: Model, room: Room, open: "row" | "notify", onOpen: (open: string | null) => void, placement?: object}} props
 *   `placement` is the sidebar's action that moves the conversation to a section
 */
export function RowMenu({ model, room, open, onOpen, placement }) {
  const { row } = room;
  const { pinned, archived } = row;
  const set = (icon, text, settings) => ({ icon, text, run: () => room.set(settings).catch(() => {}) });
  const readAll = () => {
    room.reads.mark(row.head); // shows at once, and offline too
    markConversationsRead(model.client, [row]); // after a failure, the row goes on showing its threads
  };
  const quiet = settingOf(model, room) !== "all";
  const reading = hasUnread(row)
    ? { icon: "check", text: t("notifications.markRead"), run: readAll }
    : { icon: "dot", text: t("notifications.markUnread"), run: () => markUnread(model, room).catch(() => {}) };
  const actions = [
    !room.saved && reading,
    set("star", pinned ? t("list.removeFavorite") : t("list.addFavorite"), { pinned: !pinned }),
    placement,
    !room.saved && { icon: quiet ? "bell" : "mute", text: quiet ? t("notifications.openSettings") : t("notifications.openMute"), run: () => onOpen("notify") },
    set("list", archived ? t("notifications.unarchive") : t("notifications.archive"), { archived: !archived }),
  ].filter(Boolean);
  return html`<${Menu} key=${open} label=${model.title(room)} onClose=${() => onOpen(null)}
    actions=${open === "notify" ? notifyActions(model, room) : actions} />`;
}
