// Sorts conversations into the sections of the sidebar. A new message moves nothing.
import { notifyOf } from "../../sdk/index.js";
import { printable } from "../../sdk/names.js";
import { locale, t } from "../i18n/translate.js";

/** @import { Model } from "../state/model.js" */
/** @import { Room } from "../state/room.js" */
/** @typedef {{id: string, name: string, custom?: boolean, closed: boolean}} Section the ID of a custom section is the time of its creation */

const collator = new Intl.Collator(locale, { numeric: true });

// Beyond these numbers, a section omits the conversations that have been inactive for the longest time.
const directRowsMax = 30;
const rowsMax = 200;

/** Returns all sections in the user's order. @param {Model} model @returns {Section[]} */
export function sectionsOf({ sidebar: { values } }) {
  const custom = Object.keys(values).filter((key) => /^name\/\d+$/.test(key)).sort();
  const all = [
    { id: "favorites", name: t("sidebar.favorites") },
    ...custom.map((key) => ({ id: key.slice("name/".length), name: printable(String(values[key])), custom: true })),
    { id: "channels", name: t("composer.channels") },
    { id: "direct", name: t("sidebar.directMessages") },
  ];
  const order = Array.isArray(values.order) ? values.order : [];
  const place = ({ id }) => (order.includes(id) ? order.indexOf(id) : order.length);
  return all.sort((a, b) => place(a) - place(b)).map((section) => ({ ...section, closed: !!values[`closed/${section.id}`] }));
}

/** @param {Room} room */
export const defaultSectionOf = (room) => (room.row.kind === "channel" ? "channels" : "direct");

/** Favorites are the conversations that the API calls pinned. @param {Model} model @param {Room} room @returns {string} */
export function sectionOf({ sidebar: { values } }, room) {
  if (room.row.pinned) return "favorites";
  const chosen = values[`in/${room.id}`];
  return chosen && /^\d+$/.test(chosen) && values[`name/${chosen}`] ? String(chosen) : defaultSectionOf(room);
}

/** Whether a row is highlighted as unread. In a muted conversation, only a mention counts. @param {Model} model @param {Room} room */
export function isUnread(model, room) {
  const { unread, marked_unread } = room.row;
  return !!(isAddressed(room) || marked_unread || (unread > 0 && !room.muted && notifyOf(room.row, model.groups) !== "none"));
}

/** Whether something unread is meant for the user personally. @param {Room} room */
export function isAddressed({ row, direct, muted }) {
  const personal = direct || (row.kind === "group" && !row.title);
  return !!row.threads || (row.unread > 0 && (row.mentioned || (personal && !muted)));
}

/** @param {Model} model @param {Iterable<Room>} rooms */
function byTitle(model, rooms) {
  const titled = Array.from(rooms, (room) => ({ room, title: model.title(room) }));
  return titled.sort((a, b) => collator.compare(a.title, b.title) || collator.compare(a.room.id, b.room.id)).map(({ room }) => room);
}

/**
 * Returns the sections with the rows that they show, in alphabetical order. No section hides a mention, a failed message or the open
 * conversation.
 * @param {Model} model @param {Room[]} rooms the most recently active first @param {Room | null} open
 * @param {{filtered?: boolean, whole?: string[], sorted?: Map<string, Room[]>}} [options] `whole` lists the sections that omit no inactive conversations.
 *   `sorted` remembers each section's rows between calls, for as long as no title changes.
 * @returns {(Section & {rows: Room[], omitted: number, unread: boolean})[]}
 */
export function arrange(model, rooms, open, { filtered = false, whole = [], sorted = new Map() } = {}) {
  const places = rooms.map((room) => sectionOf(model, room));
  return sectionsOf(model).map((section) => {
    const all = rooms.filter((_, i) => places[i] === section.id);
    const closed = section.closed && !filtered;
    const limit = whole.includes(section.id) ? Infinity : section.id === "direct" ? directRowsMax : rowsMax;
    const shown = all.filter((room, i) => room === open || room.failed || (closed ? isAddressed(room) : i < limit || isUnread(model, room)));
    const wanted = new Set(shown);
    const kept = (sorted.get(section.id) ?? []).filter((room) => wanted.has(room));
    const rows = kept.length === shown.length ? kept : byTitle(model, new Set([...kept, ...shown]));
    sorted.set(section.id, rows);
    return { ...section, closed, rows, omitted: all.length - rows.length, unread: all.some((room) => isUnread(model, room)) };
  });
}
