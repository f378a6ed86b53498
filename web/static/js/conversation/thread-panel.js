// A thread beside its conversation: the message that began it, and all that answers it.
import { LiveThread } from "../../sdk/state/live-thread.js";
import { html, useEffect, useMemo, useRef, useState } from "../ui/view.js";
import { threadOf } from "../../sdk/index.js";
import { isLiving } from "../../sdk/state/entries.js";
import { Composer } from "../composer/composer.js";
import { UnsentDraft } from "../drafts/unsent.js";
import { errorText } from "../i18n/error-text.js";
import { rich, t } from "../i18n/translate.js";
import { useChanges } from "../lib/observable.js";
import { asEntries } from "../messages/entries.js";
import { useMessages } from "../messages/use-messages.js";
import { addressOf } from "../shell/links.js";
import { Panel } from "../ui/panel.js";
import { LiveAnnouncer } from "./announcer.js";
import { GuestNotice } from "./guest-notice.js";
import { JumpToLatest, JumpToUnread } from "./jump-buttons.js";
import { PanelResizer } from "./panel-resizer.js";
import { Timeline } from "./timeline.js";
import { useReading } from "./use-reading.js";

/** @import { Model } from "../state/model.js" */
/** @import { Room } from "../state/room.js" */

/** Returns where the reader begins. @param {LiveThread} thread */
function startOf({ of, root, log, reads: { from } }) {
  // The newest unread reply is what lists and notifications link to, and it stands for all unread ones.
  const standsForAll = from && of === log.newest?.entries.findLast(isLiving)?.seq;
  return of !== root && !standsForAll ? { seq: of, light: true } : from ? { seq: from.seq } : null;
}

/** Keeps a thread open. `start` is undefined until the server's messages have arrived. @param {Model} model @param {Room} room @param {number} of */
function useThread({ client }, room, of) {
  const thread = useMemo(() => new LiveThread(client, room.id, of), [room, of]);
  const [start, setStart] = useState(undefined);
  useChanges(thread);
  useEffect(() => {
    const detach = thread.attach();
    const open = async () => {
      await Promise.all([thread.open(), room.sample(false)]);
      await thread.until(() => thread.status !== "loading");
      const first = startOf(thread);
      if (first) await thread.log.show(first.seq).catch(() => {});
      setStart(first);
    };
    room.completeViews++;
    open();
    return () => {
      room.completeViews--;
      room.threadDraft(thread.root).save();
      detach();
    };
  }, [thread]);
  return { thread, start };
}

/** @param {{model: Model, room: Room, place: {of: number}, go: (path: string) => void, onClose: () => void}} props */
export function ThreadPanel({ model, room, place, go, onClose }) {
  const { thread, start } = useThread(model, room, place.of);
  useChanges(room, model.people, model.status);
  const conversation = html`<button class="to-conversation cut" dir="auto" title=${t("unread.openConversation")}
    onClick=${() => go(addressOf(room.id, thread.root))}>${model.title(room)}</button>`;
  const lacksReplies = model.status.interrupted && !thread.error && (thread.incomplete || !thread.log.shown);
  return html`<${Panel} title=${t("thread.title")} sub=${conversation} onClose=${onClose}>
    ${lacksReplies && html`<p class="soft pad" role="status">${t("thread.offline")}</p>`}${
    thread.log.shown && (start !== undefined || model.status.now)
      ? html`<${Answers} model=${model} room=${room} thread=${thread} start=${start} leave=${() => go("/")} />`
      : thread.error && html`<p class="note bad pad" role="alert">${errorText(thread.error)}</p>`
  }<${PanelResizer} /><//>`;
}

/** @param {{model: Model, room: Room, thread: LiveThread, start?: {seq: number} | null, leave: () => void}} props */
function Answers({ model, room, thread, start, leave }) {
  const { log } = thread;
  const draft = room.threadDraft(thread.root);
  const [also, setAlso] = useState(false);
  const [seen, setSeen] = useState(0); // the newest reply when the reader scrolled up
  const own = useRef(); // the ways to move through the thread
  const box = useRef();
  useChanges(model, room, thread, log, draft, model.people, model.status);
  useReading(thread, own);
  const jump = (seq) => own.current.go(seq);
  const { over, setFailure, render, ...messages } = useMessages({ model, room, log, draft, jump, leave, thread: thread.root, from: thread.reads.from });
  const title = html`<bdi>${model.title(room)}</bdi>`;
  const threadOnly = room.offersThreadOnly && !also;
  const send = (message) => {
    room.send({ ...message, target: draft.reply?.seq ?? thread.target, ...(threadOnly && { only: "thread", everyone: undefined }) });
    setAlso(false);
    own.current.newest();
  };
  const withNote = (item, before, after) => [
    ...render(item, before, after),
    room.offersThreadOnly && item.target > 0 && !item.only && isLiving(item) &&
      html`<li class="system" key="also ${item.id}">${rich("thread.alsoSent", { title })}</li>`,
  ];
  const pending = asEntries(thread.unsent, model.me);
  const moved = (spot) => {
    log.reading = spot;
    setSeen(spot ? seen || log.high : 0);
  };
  const arrived = () => log.newest?.entries.filter((entry) => entry.seq > seen && isLiving(entry)).length;
  const writable = room.mayPost && !room.row.blocked && !(room.private && model.privacy?.locked);
  const follow = () => thread.follow(!thread.following).catch((error) => setFailure(errorText(error)));
  return html`
    <div class="stage"><${Timeline} log=${log} pending=${pending} ...${messages} render=${withNote} label=${t("thread.title")}
      key=${start ? "placed" : "newest"} start=${start ?? null} home=${thread.reads.from?.seq} at=${own} onMoved=${moved} />
      ${thread.reads.skipped && html`<${JumpToUnread} reads=${thread.reads} at=${own} />`}
      ${seen > 0 && html`<${JumpToLatest} newCount=${arrived()} onClick=${() => own.current.newest()} />`}</div>
    <${LiveAnnouncer} model=${model} room=${thread} log=${log} wanted=${(message) => message.only && threadOf(message) === thread.root} />
    ${writable && html`<${GuestNotice} model=${model} room=${room} draft=${draft} />`}
    ${writable && html`<${Composer} key=${draft.edit?.message.seq ?? "new"} model=${model} room=${room} log=${log} draft=${draft}
      label=${t("messages.replyInThread")} placeholder=${t("messages.replyInThread")} onSend=${send} box=${box} threadOnly=${threadOnly}
      target=${thread.target} stacked />`}
    ${!writable && html`<${UnsentDraft} draft=${draft} />`}
    ${room.offersThreadOnly && room.listed && html`<div class="also">
      ${writable && html`<label><input type="checkbox" checked=${also} onChange=${({ target }) => setAlso(target.checked)} />
        <span class="cut">${rich("thread.alsoSend", { title })}</span></label>`}
      <button class="btn bare s" title=${thread.following ? t("thread.unfollowHint") : t("thread.followHint")} onClick=${follow}>
        ${thread.following ? t("thread.following") : t("thread.follow")}</button></div>`}
    ${over}`;
}
