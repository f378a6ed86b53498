// The user's messages with unread reactions. A reaction asks for nothing, so these are listed but not counted, and alert nobody.
import { html, useEffect, useState } from "../ui/view.js";
import { foldReactions } from "../../sdk/messages/actions.js";
import { debounce } from "../../sdk/search/debounce.js";
import { whoReacted } from "../../sdk/sharing.js";
import { isLiving } from "../../sdk/state/entries.js";
import { readPage } from "../../sdk/state/history.js";
import { errorText } from "../i18n/error-text.js";
import { isolated, t } from "../i18n/translate.js";
import { count, listOf } from "../lib/format.js";
import { withEmoji } from "../messages/markdown.js";
import { isBlocked } from "../notifications/news.js";
import { Problem } from "../pages/page.js";
import { addressOf } from "../shell/links.js";
import { IconButton } from "../ui/icon-button.js";
import { Excerpt } from "./group.js";
import { markReactions } from "./items.js";

/** @import { FeedRow } from "../../sdk/index.js" */
/** @import { Noted } from "../../sdk/state/entries.js" */
/** @import { PageProps } from "../pages/page.js" */
/** @import { Model } from "../state/model.js" */
/**
 * @typedef {object} Reacted
 * @property {string} key
 * @property {FeedRow} row the row for which it was read
 * @property {Noted} message
 * @property {string[]} users some of those who have reacted
 */

const conversationsMax = 5; // the others follow as these are marked
const reactorsRead = 20;
const namesMax = 4;
const refreshPause = 1000; // ms

/** @param {Model} model @param {FeedRow} row @param {Reacted[]} known from an earlier read @returns {Promise<Reacted[]>} */
async function readReacted(model, row, known) {
  const { client, me } = model;
  const { entries } = await readPage(client, row.conv, { view: /** @type {any} */ ("reacted") }); // the SDK's released type cannot grow
  const read = async (/** @type {Noted} */ message) => {
    const key = `${row.conv} reacted ${message.seq}`;
    const same = known.find((old) => old.key === key && JSON.stringify(old.message.note) === JSON.stringify(message.note));
    const users = same?.users ?? (await whoReacted(client, row.conv, message.seq, { limit: reactorsRead })).who.map(({ user }) => user);
    return { key, row, message, users: [...new Set(users)].filter((user) => user !== me && !isBlocked(model, user)) };
  };
  const items = (await Promise.all(entries.filter(isLiving).reverse().map(read))).filter(({ users }) => users.length);
  // Deleted messages and blocked users must not keep the place of another conversation.
  if (!items.length && !entries.some(({ unreadable }) => unreadable)) await markReactions(client, row);
  return items;
}

/** Returns the items of the given conversations, and why some may be missing. @param {Model} model @param {FeedRow[]} rows */
function useReacted(model, rows) {
  const [loaded, setLoaded] = useState({ version: "", items: /** @type {Reacted[]} */ ([]), error: "" });
  const version = rows.map((row) => `${row.conv} ${row.version}`).join();
  const outdated = loaded.version !== version && model.client.current;
  const load = async () => {
    let error = "";
    const failed = (/** @type {unknown} */ cause) => ((error = errorText(cause)), []);
    const items = (await Promise.all(rows.map((row) => readReacted(model, row, loaded.items).catch(failed)))).flat();
    return { version, items, error };
  };
  // Further changes do not restart a request, so a busy conversation gets its turn.
  useEffect(() => outdated && debounce(loaded.version ? refreshPause : 0, load, setLoaded), [outdated, loaded]);
  const items = loaded.items.filter(({ row }) => rows.some(({ conv }) => conv === row.conv));
  const remove = (/** @type {Reacted} */ item) => setLoaded((now) => ({ ...now, items: now.items.filter(({ key }) => key !== item.key) }));
  return { items, error: rows.length ? loaded.error : "", remove, retry: () => setLoaded({ ...loaded, version: "" }) };
}

/** @param {Pick<PageProps, "model" | "open" | "selected"> & {item: Reacted, onMark: (event: Event) => void}} props */
function ReactedRow({ model, open, selected, item: { key, row, message, users }, onMark }) {
  const room = model.room(row.conv);
  const names = users.slice(0, namesMax).map((user) => isolated(model.people.name(user)));
  if (users.length > namesMax) names.push("…");
  const reaction = (/** @type {{text: string, count: number}} */ { text, count: times }) =>
    html`<span key=${text}><bdi>${withEmoji(text, (!room.private && model.emoji?.rangesIn(text)) || [])}</bdi> ${count(times)}</span>`;
  const address = message.only ? addressOf(row.conv, "thread", message.seq) : addressOf(row.conv, message.seq);
  return html`<li data-item=${key} class="fresh">
    <button aria-current=${key === selected || null} onClick=${() => open(address, key)}>
      <span class="kind emoji-counts">${foldReactions(message.note?.reactions ?? []).map(reaction)}</span>
      <span class="line"><b class="cut" translate="no">${listOf(names)}</b>
        <span class="soft cut" dir="auto" translate="no">${model.title(room)}</span></span>
      <${Excerpt} message=${message} /></button>
    <${IconButton} class="tool mark-item" icon="check" s label=${t("notifications.markRead")} onClick=${onMark} /></li>`;
}

/**
 * `onMarked` gets the button that was pressed, before it disappears.
 * @param {Pick<PageProps, "model" | "open" | "selected"> & {rows: FeedRow[], onMarked: (button: Element) => void}} props
 */
export function UnreadReactions({ model, rows, open, selected, onMarked }) {
  const readable = rows.filter(({ conv }) => !(model.room(conv).private && model.privacy?.locked));
  const { items, error, remove, retry } = useReacted(model, readable.slice(0, conversationsMax));
  const [failure, setFailure] = useState("");
  const mark = (/** @type {Reacted} */ item) => (/** @type {any} */ { currentTarget }) => {
    setFailure("");
    onMarked(currentTarget);
    markReactions(model.client, item.row, item.message.seq).then(() => remove(item), (cause) => setFailure(errorText(cause)));
  };
  return html`<${Problem} text=${failure} /><${Problem} text=${error} onRetry=${retry} />
    ${items.length > 0 && html`<h3>${t("inbox.reactions")}</h3><div class="inbox reacted-messages"><ol class="hits">
      ${items.map((item) => html`<${ReactedRow} key=${item.key} ...${{ model, open, selected, item }} onMark=${mark(item)} />`)}</ol></div>`}`;
}
