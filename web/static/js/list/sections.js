// Sorts conversations into the sections of the sidebar. Unread ones come first, and otherwise a new message moves nothing.
import { notifyOf } from "../../sdk/index.js";
import { printable } from "../../sdk/names.js";
import { addressedOf, meantForUserOf } from "../../sdk/notify.js";
import { locale, t } from "../i18n/translate.js";

/** @import { Model } from "../state/model.js" */
/** @import { Room } from "../state/room.js" */
/**
 * @typedef {object} Section
 * @property {string} id for a custom section, the time of its creation
 * @property {string} name
 * @property {boolean} closed
 * @property {boolean} [custom]
 * @property {boolean} [fixed] the user cannot move it
 */
/** @typedef {Map<Room, number>} Lifted the rows of the section "Unread" in their order, each with one of `ranks` */

const collator = new Intl.Collator(locale, { numeric: true });

// Beyond these numbers, a section omits the conversations that have been inactive for the longest time.
const directRowsMax = 30;
const rowsMax = 200;

const ranks = { addressed: 1, counted: 2, unread: 3 };

/** @param {Model} model @param {string} id of a section */
const isClosed = (model, id) => !!model.sidebar.values[`closed/${id}`];

/** Returns the sections to which a conversation can belong, in the user's order. @param {Model} model @returns {Section[]} */
export function sectionsOf(model) {
  const { values } = model.sidebar;
  const custom = Object.keys(values).filter((key) => /^name\/\d+$/.test(key)).sort();
  const all = [
    { id: "favorites", name: t("sidebar.favorites") },
    ...custom.map((key) => ({ id: key.slice("name/".length), name: printable(String(values[key])), custom: true })),
    { id: "channels", name: t("composer.channels") },
    { id: "direct", name: t("sidebar.directMessages") },
  ];
  const order = Array.isArray(values.order) ? values.order : [];
  const place = ({ id }) => (order.includes(id) ? order.indexOf(id) : order.length);
  return all.sort((a, b) => place(a) - place(b)).map((section) => ({ ...section, closed: isClosed(model, section.id) }));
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
  return addressedOf(row) > 0 || (row.unread > 0 && (row.mentioned || (personal && !muted)));
}

/** Returns the number on a row. @param {Model} model @param {Room} room */
export const countOf = (model, room) => meantForUserOf(room.row, model.groups, model.client.now());

/** @param {Model} model @param {Iterable<Room>} rooms */
function byTitle(model, rooms) {
  const titled = Array.from(rooms, (room) => ({ room, title: model.title(room) }));
  return titled.sort((a, b) => collator.compare(a.title, b.title) || collator.compare(a.room.id, b.room.id)).map(({ room }) => room);
}

/**
 * Chooses the conversations that leave their sections for the section "Unread". A collapsed section gives up only what is meant for the
 * user. The open conversation stays where the user found it.
 * @param {Model} model @param {Room[]} rooms @param {Room | null} open @param {Lifted} before the previous result
 * @returns {Lifted}
 */
export function liftUnread(model, rooms, open, before) {
  const rankOf = (/** @type {Room} */ room) => {
    if (room === open) return before.get(room);
    if (isAddressed(room)) return ranks.addressed;
    if (!isUnread(model, room) || isClosed(model, sectionOf(model, room))) return undefined;
    return countOf(model, room) ? ranks.counted : ranks.unread;
  };
  const lifted = byTitle(model, rooms.filter(rankOf)).map((room) => /** @type {[Room, number]} */ ([room, rankOf(room)]));
  return new Map(lifted.sort(([, a], [, b]) => a - b));
}

/**
 * When the user collapses this section, it returns all but the most urgent rows to their own.
 * @param {Model} model @param {Room[]} rooms @param {Lifted} lifted
 */
function unreadSection(model, rooms, lifted) {
  const closed = isClosed(model, "unread");
  const listed = new Set(rooms);
  const all = [...lifted.keys()].filter((room) => listed.has(room));
  const rows = closed ? all.filter((room) => lifted.get(room) === ranks.addressed) : all;
  return { id: "unread", name: t("list.filterUnread"), fixed: true, closed, rows, omitted: all.length - rows.length, unread: false };
}

/**
 * Returns the sections with the rows that they show, in alphabetical order. No section hides a mention, a failed message or the open
 * conversation.
 * @param {Model} model @param {Room[]} rooms the most recently active first @param {Room | null} open
 * @param {{filtered?: boolean, whole?: string[], sorted?: Map<string, Room[]>, lifted?: Lifted}} [options] `whole` lists the sections that
 *   omit no inactive conversations. `sorted` remembers each section's rows between calls, for as long as no title changes.
 * @returns {(Section & {rows: Room[], omitted: number, unread: boolean})[]}
 */
export function arrange(model, rooms, open, { filtered = false, whole = [], sorted = new Map(), lifted = new Map() } = {}) {
  const first = unreadSection(model, rooms, lifted);
  const taken = new Set(first.rows);
  const places = rooms.map((room) => !taken.has(room) && sectionOf(model, room));
  const others = sectionsOf(model).map((section) => {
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
  return first.rows.length + first.omitted > 0 ? [first, ...others] : others;
}
