// Says what is unread in a followed thread, next to its number of replies and on the Threads page.
import { html, useEffect, useState } from "../ui/view.js";
import { threadOf } from "../../sdk/message.js";
import { mentionsUser } from "../../sdk/reading.js";
import { debounce } from "../../sdk/search/debounce.js";
import { readPage } from "../../sdk/state/history.js";
import { t } from "../i18n/translate.js";
import { useChanges } from "../lib/observable.js";
import { readUnreadReplies } from "../pages/unread-replies.js";

/** @import { UnreadReplies } from "../pages/unread-replies.js" */
/** @import { Model } from "../state/model.js" */
/** @import { Room } from "../state/room.js" */

const countedMax = 100; // unread replies of a thread
const refreshPause = 500; // ms

/** @type {WeakMap<Room, {version: string, latest: Promise<Map<number, number>>}>} all messages of a conversation share one request */
const requests = new WeakMap();

/** Changes whenever the unread replies may have. Those that were also sent to the conversation are read there. @param {Room} room */
const versionOf = ({ row: { answer, threads, unread } }) => (answer ? [answer, threads, unread > 0].join() : "");

/** Returns the latest unread reply of each followed thread, by the thread's first message. @param {Model} model @param {Room} room */
function readLatestUnread({ client }, room) {
  const version = versionOf(room);
  if (!version) return Promise.resolve(new Map());
  const known = requests.get(room);
  if (known?.version === version) return known.latest;
  const latest = readPage(client, room.id, { view: "answers", limit: undefined })
    .then(({ entries }) => new Map(entries.map((reply) => [threadOf(reply), reply.seq])));
  latest.catch(() => requests.delete(room));
  requests.set(room, { version, latest });
  return latest;
}

/**
 * Returns the unread replies of a thread once they are loaded.
 * @param {Model} model @param {string} conv @param {number} latest its latest reply, or 0 if none is unread @returns {UnreadReplies | null}
 */
export function useUnreadReplies({ client }, conv, latest) {
  const [replies, setReplies] = useState(null);
  useEffect(() => {
    let current = true;
    if (latest) readUnreadReplies(client, conv, latest, countedMax).then((found) => current && setReplies(found), () => {}); // the badge has no number
    else setReplies(null);
    return () => (current = false);
  }, [latest]);
  return latest ? replies : null;
}

/** @param {{model: Model, replies: UnreadReplies | null}} props */
export const RepliesBadge = ({ model, replies }) => html`
  ${replies?.entries.some((reply) => mentionsUser(model.client, reply)) &&
    html`<span class="badge mention" role="img" aria-label=${t("list.mentioned")}>@</span>`}
  <span class="badge">${replies && !replies.more ? t("conversation.newCount", { count: replies.entries.length }) : t("conversation.newReplies")}</span>`;

/** @param {{model: Model, room: Room, root: number}} props */
export function NewReplies({ model, room, root }) {
  useChanges(room.rowChanges, model.status);
  const [loaded, setLoaded] = useState({ version: "", latest: 0 });
  const outdated = loaded.version !== versionOf(room);
  const load = async () => {
    const version = versionOf(room);
    return readLatestUnread(model, room).then((all) => ({ version, latest: all.get(root) ?? 0 }), () => loaded); // tried again after reconnecting
  };
  // Further replies do not restart the pause, so a busy thread gets its turn.
  useEffect(() => outdated && debounce(loaded.version ? refreshPause : 0, load, setLoaded), [outdated, loaded, model.status.interrupted]);
  const latest = room.row.answer ? loaded.latest : 0;
  const replies = useUnreadReplies(model, room.id, latest);
  return latest > 0 && html`<${RepliesBadge} model=${model} replies=${replies} />`;
}
