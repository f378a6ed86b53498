"use client";
import { useCallback, useEffect, useMemo, useRef, type ReactElement } from "react";
import { timelineOf } from "../timeline.js";
import { Composer } from "./composer.js";
import { useComponents } from "./config.js";
import { ConfiguredStatus } from "./connection-status.js";
import { Header, type HeaderProps } from "./header.js";
import { Icon, IconButton, type IconName } from "./icon-button.js";
import { MessageList } from "./message-list.js";
import { useChat } from "./provider.js";
import { useFeature, useFormat } from "./settings.js";
import { useEscape } from "./use-escape.js";
import { useOpenThread, useUnreadTargets, type ThreadTarget } from "./use-navigation.js";
import { usePaneFocus } from "./use-pane-focus.js";
import { useRequest } from "./use-request.js";

/** The props of {@link Thread}. */
export interface ThreadProps {
  conv: string;
  /** The sequence number of the thread's first message. */
  root: number;
  onClose(this: void): void;
}

/** One conversation, with its header, messages, composer and threads, and the state of the connection. */
export function Conversation(props: HeaderProps): ReactElement {
  const { conv, focus, onBack } = props;
  const jump = useMemo(() => ({ seq: focus }), [focus]);
  return <Panes key={conv} conv={conv} onBack={onBack} jump={jump} alone />;
}

/** Each new `jump` scrolls to its message. `alone` adds the state of the connection, which `Chat` otherwise shows. */
export function Panes({ conv, onBack, jump, alone }: HeaderProps & { jump?: { seq?: number }; alone?: boolean }): ReactElement {
  const { Header: Top = Header, MessageList: List = MessageList, Composer: Input = Composer, Thread: Replies = Thread } = useComponents();
  const [chat, format, threads] = [useChat(), useFormat(), useFeature("threads")];
  const [root, open] = useOpenThread(conv);
  const openRoot = useCallback((seq: number) => open({ root: seq }), [open]);
  const element = usePaneFocus(root, ".chatnode-thread:not(:focus-within) .chatnode-scroller");
  useEffect(() => {
    if (jump?.seq) timelineOf(chat, conv).jumpTo(jump.seq).catch(() => {}); // the list shows the timeline's errors
  }, [chat, conv, jump]);
  return (
    <div ref={element} className="chatnode chatnode-conversation" dir={format.dir} data-thread={!!root || undefined}>
      <div className="chatnode-pane">
        <Top conv={conv} onBack={onBack} />
        <UnreadLinks conv={conv} onOpenThread={open} />
        <List conv={conv} onOpenThread={threads ? openRoot : undefined} />
        <Input conv={conv} />
      </div>
      {root > 0 && <Replies key={root} conv={conv} root={root} onClose={() => open()} />}
      {alone && <ConfiguredStatus />}
    </div>
  );
}

/** The buttons that lead to unread replies and mentions. */
function UnreadLinks({ conv, onOpenThread }: { conv: string; onOpenThread(this: void, target: ThreadTarget): void }): ReactElement | null {
  const [format, { findReply, showMention }, { run, busy, error }] = [useFormat(), useUnreadTargets(conv), useRequest()];
  if (!findReply && !showMention) return null;
  const link = (icon: IconName, label: string, onClick: () => void) => (
    <button type="button" className="chatnode-reset" onClick={onClick}><Icon icon={icon} />{label}</button>
  );
  return (
    <div className="chatnode-unread-links" aria-busy={busy}>
      {findReply && link("thread", format.text("newReplies"), () => run(findReply, onOpenThread))}
      {showMention && link("at", format.text("mentioned"), () => run(showMention))}
      {error && <p className="chatnode-error" role="alert">{format.error(error)}</p>}
    </div>
  );
}

/** A message with its replies, and a composer for more. Escape closes it. */
export function Thread({ conv, root, onClose }: ThreadProps): ReactElement {
  const { MessageList: List = MessageList, Composer: Input = Composer } = useComponents();
  const format = useFormat();
  const element = useRef<HTMLElement>(null);
  const onKeyDown = useEscape(element, () => onClose);
  return (
    <section ref={element} className="chatnode chatnode-pane chatnode-thread" dir={format.dir} aria-label={format.text("thread")} onKeyDown={onKeyDown}>
      <div className="chatnode-header">
        <h2 className="chatnode-reset">{format.text("thread")}</h2>
        <IconButton icon="close" label={format.text("closeThread")} onClick={onClose} />
      </div>
      <List conv={conv} root={root} />
      <Input conv={conv} root={root} autoFocus />
    </section>
  );
}
