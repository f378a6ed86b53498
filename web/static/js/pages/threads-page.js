// The threads that the user follows, and those with a draft.
import { html, useEffect, useRef, useState } from "../ui/view.js";
import { plainLine } from "../../sdk/messages/blocks.js";
import { followThread, markThread } from "../../sdk/threads.js";
import { withNotes } from "../../sdk/state/entries.js";
import { errorText } from "../i18n/error-text.js";
import { rich, t } from "../i18n/translate.js";
import { shortTime } from "../lib/format.js";
import { useChanges } from "../lib/observable.js";
import { inOneLine } from "../messages/markdown.js";
import { RepliesBadge, useUnreadReplies } from "../messages/new-replies.js";
import { shortName } from "../people/names.js";
import { addressOf } from "../shell/links.js";
import { IconButton } from "../ui/icon-button.js";
import { Icon } from "../ui/icons.js";
import { FollowedThreads, keyOf } from "./followed-threads.js";
import { memoryOf } from "./memory.js";
import { EmptyPage, Page, Problem } from "./page.js";
import { useStableOrder } from "./use-stable-order.js";

/** @import { Excerpt, FollowedThread } from "../../sdk/threads.js" */
/** @import { Model } from "../state/model.js" */
/** @import { Room } from "../state/room.js" */
/** @import { PageProps } from "./page.js" */

/** Returns the decrypted message for an excerpt from an encrypted conversation. @param {Model} model @param {Room} room @param {number} seq */
function useDecrypted(model, room, seq) {
  const [entry, setEntry] = useState(null);
  useEffect(() => {
    if (!room.private) return undefined;
    let current = true;
    model.client.history(room.id, { view: "messages", after: seq - 1, limit: 1 })
      .then((page) => current && setEntry(withNotes(page).find((message) => message.seq === seq)), () => {}); // the placeholder stays
    return () => (current = false);
  }, [model.privacy?.locked, room.row.head]); // any new entry may be an edit
  return entry;
}

/** @param {{model: Model, room: Room, excerpt: Excerpt}} props */
function Preview({ model, room, excerpt }) {
  const message = useDecrypted(model, room, excerpt.seq) ?? { ...excerpt, type: "message", content_type: "text/markdown", unreadable: room.private };
  if (excerpt.blocked) return html`<i>${t("thread.blockedMessage")}</i>`;
  return rich("list.preview", { text: [inOneLine(message)], name: html`<bdi translate="no">${shortName(model.people.name(message.sender))}</bdi>` });
}

/** @param {Pick<PageProps, "model" | "open" | "selected"> & {thread: FollowedThread, onChange: (request: Promise<void>) => void}} props */
function ThreadRow({ model, thread, open, selected, onChange }) {
  const { conv, root, latest, replies, unread } = thread;
  const room = model.room(conv);
  const item = keyOf(thread);
  const fresh = useUnreadReplies(model, conv, unread ? latest.seq : 0);
  const counted = fresh && !fresh.more;
  const preview = (excerpt) => html`<${Preview} key=${excerpt.seq} model=${model} room=${room} excerpt=${excerpt} />`;
  return html`<li class=${unread ? "fresh" : null} data-item=${item}>
    <button class="summary" aria-current=${item === selected || null} onClick=${() => open(addressOf(conv, "thread", (root ?? latest).seq), item)}>
      <span class="line1"><b class="cut" dir="auto" translate="no">${model.title(room)}</b>
        ${room.private && html`<${Icon} name="lock" s label=${t("common.encrypted")} />`}<time class="num">${shortTime(latest.time_ms)}</time></span>
      <span class="cut soft" dir="auto">${root ? preview(root) : html`<i>${t("thread.rootUnavailable")}</i>`}</span>
      <span class="cut latest" dir="auto">${preview(latest)}</span></button>
    <footer>${unread && html`<${RepliesBadge} model=${model} replies=${fresh} />`}
      <span class="grow soft">${replies && t("messages.replyCount", { count: replies })}</span>
      ${counted && html`<${IconButton} icon="check" s label=${t("notifications.markRead")}
        onClick=${() => onChange(markThread(model.client, conv, fresh.upTo, latest.seq))} />`}
      <${IconButton} icon="mute" s label=${t("thread.unfollowHint")} onClick=${() => onChange(followThread(model.client, conv, latest.seq, false))} />
    </footer></li>`;
}

/**
 * A reply that the user has begun. Its thread may have no replies yet, or be one that they do not follow.
 * @param {Pick<PageProps, "open" | "selected"> & {model: Model, room: Room, root: number, item: string}} props
 */
function DraftRow({ model, room, root, item, open, selected }) {
  const draft = room.threadDraft(root);
  useChanges(draft);
  return html`<li data-item=${item}>
    <button class="summary" aria-current=${item === selected || null} onClick=${() => open(addressOf(room.id, "thread", root), item)}>
    <span class="line1"><b class="cut" dir="auto" translate="no">${model.title(room)}</b></span>
    <span class="cut" dir="auto">${rich("list.draftPreview", {
      text: [plainLine(draft.text, "text/markdown")], label: (label) => html`<bdi class="draft">${label}</bdi>`,
    })}</span></button></li>`;
}

/** @param {PageProps} props */
export function ThreadsPage({ model, place, go, open, selected }) {
  const list = (memoryOf(model).threads ??= new FollowedThreads(model));
  const [failure, setFailure] = useState("");
  const offline = model.status.interrupted;
  useChanges(list);
  useEffect(() => list.start(), [list, offline]);
  const onChange = (request) => {
    setFailure("");
    request.then(() => list.load(), (error) => setFailure(errorText(error)));
  };
  const threads = useStableOrder(list.threads?.filter(({ conv }) => model.room(conv).listed) ?? [], keyOf, { hold: !!selected });
  // A reply that is being written beside the list must not push the list down.
  const drafted = useRef([]);
  const begun = model.list().flatMap((room) => room.draftedThreads.map((root) => ({ room, root, item: `draft ${room.id} ${root}` })));
  drafted.current = selected ? drafted.current.filter(({ item }) => item === selected || begun.some((one) => one.item === item)) : begun;
  const drafts = drafted.current.map((draft) => html`<${DraftRow} key=${draft.item} ...${{ ...draft, model, open, selected }} />`);
  const problem = list.error || (list.partial && t("thread.partial"));
  const row = (thread) => html`<${ThreadRow} key=${keyOf(thread)} model=${model} thread=${thread} open=${open} selected=${selected} onChange=${onChange} />`;
  return html`<${Page} model=${model} place=${place} selected=${selected} title=${t("list.filterThreads")} onClose=${() => go("/")}>
    <${Problem} text=${failure} /><${Problem} text=${!offline && problem} onRetry=${() => list.load()} />
    ${drafts.length + threads.length > 0
      ? html`<ol class="threads">${drafts}${threads.map(row)}</ol>`
      : !problem && html`<${EmptyPage} icon="thread" text=${list.threads && model.loaded ? t("thread.noneFollowed") : t("common.loading")} />`}
    ${list.hasMore && html`<button class="btn bare" onClick=${() => list.showMore()}>${t("common.showMore")}</button>`}<//>`;
}
