"use client";
import { useEffect, useLayoutEffect, useRef, useState, type MouseEvent, type ReactElement, type ReactNode } from "react";
import type { ChatError } from "../errors.js";
import { structureOf, threadOf, type Outgoing } from "../message.js";
import { isLong, onlyEmoji } from "../messages/appearance.js";
import { webhookOf } from "../messages/author.js";
import { mentionsUser } from "../reading.js";
import type { Noted } from "../state/entries.js";
import type { TimelineMessage } from "../state/snapshot.js";
import { Attachments } from "./attachment.js";
import { Avatar } from "./avatar.js";
import { useComponents } from "./config.js";
import { IconButton } from "./icon-button.js";
import { MessageButtons, PollOptions } from "./lazy-controls.js";
import { LinkCard } from "./link-card.js";
import { useMessageOverlay } from "./message-overlay.js";
import { MessageText } from "./message-text.js";
import { useAuthor } from "./names.js";
import { useChat, usePerson } from "./provider.js";
import { Quote } from "./quote.js";
import { Reactions } from "./reactions.js";
import { useFeature, useFormat } from "./settings.js";
import { useDelayed } from "./use-connection-status.js";
import { useMarks } from "./use-marks.js";
import { useMessageActions } from "./use-message.js";

/** The props of {@link Message}. */
export interface MessageProps {
  conv: string;
  /** A stored message, which has a `seq`, or one from the outbox. The component stays mounted when one becomes the other. */
  message: TimelineMessage | Outgoing;
  /** For the user's own message, the number of other members who have read it. */
  readBy: number;
  /** Whether the user's own message has reached a device of every other member. */
  delivered?: boolean;
  /** Whether the conversation has exactly two members. */
  oneToOne: boolean;
  /** Opens the thread that starts at `root`. It is not set inside a thread. */
  onOpenThread?(this: void, root: number): void;
  /** The first message of the thread in which this one is displayed. */
  root?: number;
  /** Whether the previous message has the same author, whose name and avatar are then omitted. */
  continued?: boolean;
}

/** One message, with its attachments, reactions, delivery state and menu. */
export function Message({ conv, message, readBy, oneToOne, onOpenThread, root, continued, delivered }: MessageProps): ReactElement {
  const { Quote: Quoted = Quote, LinkCard: Card = LinkCard, Reactions: Counts = Reactions } = useComponents();
  const { user } = useChat();
  const format = useFormat();
  const [avatars, quotes, cards] = [useFeature("avatars"), useFeature("quotes"), useFeature("linkPreviews")];
  const [menus, threads, receipts] = [useFeature("messageMenu"), useFeature("threads"), useFeature("receipts")];
  const stored = "seq" in message ? message : undefined;
  const own = !stored || stored.sender === user;
  const state = "seq" in message ? (readBy && receipts ? "read" : "sent") : message.state;
  const delivery = state === "waiting" ? "sending" : state === "read" && !oneToOne ? "readBy" : state === "sent" && delivered ? "delivered" : state;
  const [hovered, setHovered] = useState(false);
  const [error, setError] = useState<ChatError>();
  const attempt = (action: Promise<unknown>) => void action.then(() => setError(undefined), setError);
  const actions = useMessageActions(conv, message, root);
  const { offered, reactions, removePreview } = actions;
  const openThread = stored && threads && onOpenThread ? () => onOpenThread((stored.entry && threadOf(stored.entry)) || stored.seq) : undefined;
  const [overlay, open] = useMessageOverlay({ conv, root, message: stored, actions, attempt, openThread });
  const focus = useFocusAfter(!!overlay);
  const opens = (kind: "menu" | "react") => ({ "aria-haspopup": "dialog" as const, onClick: (event: MouseEvent) => open(kind, event.currentTarget) });
  return (
    <div {...focus} className="chatnode-message" data-own={own || undefined} data-state={own ? state : undefined}
      data-avatar={(avatars && !own) || undefined} data-large={onlyEmoji(message.text) || undefined}
      onPointerEnter={({ pointerType }) => setHovered(pointerType === "mouse")} onPointerLeave={() => overlay || setHovered(false)}>
      <Author user={stored?.sender ?? user} entry={stored?.entry} hidden={own || !!continued} />
      {quotes && !!message.target && message.target !== root && !stored?.deleted && <Quoted {...{ conv, root, onOpenThread }} seq={message.target} />}
      <Content conv={conv} message={message} />
      {cards && stored?.preview && <Card preview={stored.preview} onRemove={removePreview && (() => attempt(removePreview()))} />}
      {reactions.length > 0 && <Counts conv={conv} reactions={reactions} onToggle={(emoji) => attempt(actions.toggleReaction(emoji))} />}
      {error && <p className="chatnode-error" role="alert">{format.error(error)}</p>}
      <Details message={message}>
        {own && delivery !== "failed" && <span>{format.text(delivery, { count: readBy })}</span>}
        {stored && openThread && (stored.replies > 0 || offered.includes("thread")) && (
          <button type="button" className="chatnode-link" onClick={openThread}>
            {stored.replies ? format.text("replies", { count: stored.replies }) : format.text("reply")}
          </button>
        )}
        {menus && offered.length > 0 && <button type="button" className="chatnode-actions" aria-label={format.text("messageActions")} {...opens("menu")} />}
        {(hovered || !menus) && offered.includes("react") && <IconButton icon="smile" label={format.text("react")} {...opens("react")} />}
      </Details>
      {overlay}
    </div>
  );
}

/** Gives the message the focus if the button that opened its overlay has disappeared, as it does when the message is deleted. */
function useFocusAfter(open: boolean) {
  const element = useRef<HTMLDivElement>(null);
  const hadFocus = useRef(false);
  useEffect(() => {
    if (!open && !hadFocus.current) return;
    const message = element.current!;
    if (!open && document.activeElement === document.body) {
      message.tabIndex = -1;
      message.focus({ preventScroll: true });
    }
    hadFocus.current = open || message.contains(document.activeElement);
  });
  return { ref: element, onBlur: () => void (hadFocus.current = open) };
}

function Author({ user, entry, hidden }: { user: string; entry: Noted | undefined; hidden: boolean }): ReactElement {
  const { Avatar: Picture = Avatar } = useComponents();
  const [format, name, avatars] = [useFormat(), useAuthor(user), useFeature("avatars")];
  const webhook = webhookOf(entry);
  const { bot } = usePerson(user);
  return (
    <>
      {avatars && !hidden && <Picture user={user} name={webhook?.name} size={32} />}
      <strong className={hidden ? "chatnode-hidden" : "chatnode-author"}>
        <bdi>{webhook?.name ?? name}</bdi>
        {(webhook || bot) && <> <span className="chatnode-bot">{format.text("bot")}</span> <small dir="auto">{webhook?.username}</small></>}
      </strong>
    </>
  );
}

function Content({ conv, message }: Pick<MessageProps, "conv" | "message">): ReactElement {
  const { MessageText: Text = MessageText, MessageButtons: Buttons = MessageButtons, PollOptions: Options = PollOptions } = useComponents();
  const format = useFormat();
  const chat = useChat();
  const marks = useMarks(conv, message);
  const stored = "seq" in message ? message : undefined;
  const entry: Noted | undefined = stored?.entry;
  const mentioned = !!entry && mentionsUser(chat, entry); // useMarks renders again when the user groups arrive
  const source = stored?.poll?.question ?? message.text;
  const text = source && <Text text={source} contentType={message.content_type} marks={marks} />;
  return (
    <>
      <Attachments conv={conv} message={message} />
      {stored?.deleted && <p className="chatnode-deleted">{format.text("deleted")}</p>}
      {entry?.unreadable && <p className="chatnode-deleted">{format.text("encrypted")}</p>}
      {isLong(source) ? <Collapsible opens={!!message.more || mentioned}>{text}</Collapsible> : text}
      {stored?.poll && <Options conv={conv} message={stored} />}
      {stored?.buttons && <Buttons conv={conv} message={stored} />}
    </>
  );
}

/**
 * Limits the height of a long text. A streamed message `opens` by itself, so that it does not collapse while it is being read. So does one
 * that mentions the user, which would otherwise become read with the mention hidden.
 */
function Collapsible({ opens, children }: { opens: boolean; children: ReactNode }): ReactElement {
  const format = useFormat();
  const box = useRef<HTMLDivElement>(null);
  const [open, setOpen] = useState<boolean>();
  if (opens && open === undefined) setOpen(true);
  const [clipped, setClipped] = useState(true);
  useLayoutEffect(() => {
    const element = box.current!;
    if (open) return undefined;
    const measure = () => setClipped(element.scrollHeight > element.clientHeight);
    measure();
    const observer = new ResizeObserver(measure);
    observer.observe(element.firstElementChild ?? element);
    return () => observer.disconnect();
  }, [open, children]);
  return (
    <>
      <div ref={box} className={open ? undefined : "chatnode-collapsed"} onKeyUp={() => clipped && setOpen(true)}>{children}</div>
      {clipped && (
        <button type="button" className="chatnode-link chatnode-expand" aria-expanded={!!open} onClick={() => setOpen(!open)}>
          {format.text(open ? "showLess" : "showAll")}
        </button>
      )}
    </>
  );
}

function Details({ message, children }: Pick<MessageProps, "message"> & { children: ReactNode }): ReactElement {
  const [chat, format] = [useChat(), useFormat()];
  const [stored, unsent] = "seq" in message ? [message, undefined] : [undefined, message];
  const uploading = unsent?.state === "waiting" && !!unsent.files && !unsent.uploaded;
  const failed = unsent?.state === "failed";
  const delayed = useDelayed(unsent);
  const [tooLate, setTooLate] = useState(false);
  return (
    <>
      {uploading && <progress aria-label={format.text("uploading")} value={unsent.progress ?? 0} />}
      {failed && <p className="chatnode-error" role="alert">{format.text("notSent", { reason: format.error(unsent.error) })}</p>}
      {delayed && unsent?.volatile && <p className="chatnode-error" role="alert">{format.text("volatileWarning")}</p>}
      {unsent && tooLate && <p className="chatnode-error" role="alert">{format.text("maybeSent")}</p>}
      <div className="chatnode-details">
        <span>{format.time(message.time)}</span>
        {stored?.entry && structureOf(stored.entry).forward && <span>{format.text("forwarded")}</span>}
        {stored?.edited && <span>{format.text("edited")}</span>}
        {stored?.more && <span>{format.text(stored.interrupted ? "interrupted" : "streaming")}</span>}
        {children}
        {failed && <button type="button" className="chatnode-link" onClick={() => chat.retry(unsent.id)}>{format.text("retry")}</button>}
        {unsent && (failed || delayed) && (
          <button type="button" className="chatnode-link" onClick={() => setTooLate(!chat.discard(unsent.id))}>{format.text("discard")}</button>
        )}
      </div>
    </>
  );
}
