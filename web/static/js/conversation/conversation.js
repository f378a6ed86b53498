// The conversation that is open.
import { html, useEffect, useLayoutEffect, useRef, useState } from "../ui/view.js";
import { threadOf } from "../../sdk/index.js";
import { isMessage } from "../../sdk/state/entries.js";
import { loadFiles } from "../attachments/attachment-list.js";
import { filesOf } from "../attachments/describe.js";
import { Composer } from "../composer/composer.js";
import { Encryption } from "../encryption/loader.js";
import { t } from "../i18n/translate.js";
import { useChanges } from "../lib/observable.js";
import { Skeleton } from "../list/conversation-list.js";
import { useMessages } from "../messages/use-messages.js";
import { addressOf } from "../shell/links.js";
import { lazy } from "../ui/lazy.js";
import { Header } from "./header.js";
import { Timeline } from "./timeline.js";

const Activity = lazy(() => import("./activity.js"), "Activity", "idle");
const ClosedNotice = lazy(() => import("./closed-notice.js"), "ClosedNotice", "idle");
const EmptyState = lazy(() => import("./empty-state.js"), "EmptyState", "idle");
const JumpButton = lazy(() => import("./jump-buttons.js"), null, "idle");
const StatusLine = lazy(() => import("./status-line.js"), "StatusLine", "idle");
const GuestNotice = lazy(() => import("./guest-notice.js"), "GuestNotice", "idle");
const UnknownUserNotice = lazy(() => import("./unknown-user-notice.js"), "UnknownUserNotice", "idle");

const noticesMax = 3; // that leave room for the text of an empty conversation

// at is a reference, which gets the ways to move through the messages. The children stand above the composer.
export function Conversation({ model, room, go, tell, place, at, onClose, Bar = Header, Empty = EmptyState, children }) {
  useChanges(room, model.people, model.status);
  const [opened, setOpened] = useState(false);
  const title = model.title(room);

  useLayoutEffect(() => {
    const opening = place.seq ? room.open().then(() => room.log.show(place.seq)) : room.open();
    // Images must have their final size when they are first rendered, or the timeline would jump.
    const withFiles = () => !model.files && room.log.entries.flatMap(filesOf).some(({ file }) => file) && loadFiles(model);
    opening.catch(() => {}).then(withFiles).then(() => setOpened(true));
    return () => room.close();
  }, [room]);
  useEffect(() => {
    if (opened && place.seq) at.current?.go(place.seq);
  }, [place, opened]);

  const address = addressOf(room.id);
  const { over, setFailure, ...messages } = useMessages({
    model,
    room,
    draft: room.draft,
    from: room.reads.from,
    jump: (seq) => at.current.go(seq),
    openThread: (item) => go(`${address}/thread/${threadOf(item) || item.seq}`),
    leave: () => go("/"),
    onDay: !model.embedded && (() => tell("date")),
  });
  const panel = (name) => () => go(place.panel === name ? address : `${address}/${name}`);
  const elsewhere = (seq) => import("./open-reply.js").then(({ openReply }) => openReply(room, seq, place, go), () => false);
  const { threads, answer } = room.row;
  const locked = room.private && model.privacy?.locked;
  const timeline = { ...messages, elsewhere, label: t("conversation.messagesIn", { title }), start: place.seq ? { seq: place.seq } : room.start };
  return html`<section class="talk" aria-label=${title}>
    <${Bar} model=${model} room=${room} title=${title} open=${place.panel} panel=${panel} onBack=${onClose} />
    <div class="stage">
      ${locked ? html`<${Encryption} part="Locked" model=${model} />` : !opened && html`<${Skeleton} />`}
      ${opened && !locked && !room.gone && html`<${Stage} model=${model} room=${room} at=${at} tell=${tell} timeline=${timeline} Empty=${Empty} />`}
    </div>
    ${threads > 0 && !locked && place.panel !== "thread" && html`<${JumpButton} part="JumpToReplies" onClick=${() => go(`${address}/thread/${answer}`)} />`}
    <${Activity} model=${model} room=${room} place=${place} at=${at} go=${go} opened=${opened} />
    ${room.private && !locked && html`<${Encryption} part="ConversationBanners" model=${model} room=${room} />`}
    <div class="now" role="status"><${StatusLine} model=${model} room=${room} /></div>
    ${!room.asGuest && html`<${GuestNotice} model=${model} room=${room} />`}
    ${room.direct && !room.private && model.people.unknown(room.other) && html`<${UnknownUserNotice} model=${model} room=${room} />`}
    ${children}
    ${!locked && !model.privacy?.statusOf(room)?.outside && html`<${Foot} model=${model} room=${room} opened=${opened} at=${at} onFailure=${setFailure} />`}
    ${over}
  </section>`;
}

// The messages, and the buttons that float above them.
function Stage({ model, room, at, tell, timeline, Empty }) {
  const { log, pending, reads } = room;
  const [seen, setSeen] = useState(null); // the newest entry when the reader went up
  const moved = (left) => {
    log.reading = left;
    setSeen(left && (seen ?? log.newest.entries.at(-1)));
  };
  const empty = log.newest?.first && log.entries.length <= noticesMax && !log.entries.some(isMessage) && !pending.length && !room.ended;
  return [
    log.shown && html`<${Timeline} log=${log} pending=${pending} ...${timeline} home=${reads.from?.seq} at=${at} onMoved=${moved} />`,
    empty && html`<${Empty} model=${model} room=${room} tell=${tell} />`,
    reads.skipped && html`<${JumpButton} part="JumpToUnread" reads=${reads} mentioned=${room.row.mentions > 0} at=${at} />`,
    seen && html`<${JumpButton} part="JumpToLatest" newCount=${log.countAfter(seen)} onClick=${() => at.current.newest()} />`,
  ];
}

// The box to write in, or why there is none.
function Foot({ model, room, opened, at, onFailure }) {
  const { draft } = room;
  const title = model.title(room);
  const box = useRef();
  useChanges(draft);
  if (room.row.blocked || (opened && !room.mayPost)) return html`<${ClosedNotice} model=${model} room=${room} onFailure=${onFailure} />`;
  const send = (message) => {
    room.send({ ...message, target: draft.reply?.seq });
    at.current?.newest();
  };
  const label = t("conversation.messageTo", { title });
  return html`<${Composer} key=${draft.edit?.message.seq ?? "new"} model=${model} room=${room} draft=${draft}
    label=${label} placeholder=${room.private ? t("messages.encrypted") : label} onSend=${send} box=${box} />`;
}
