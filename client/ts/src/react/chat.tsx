"use client";
import { useEffect, useState, type ReactElement } from "react";
import type { InboxFilter } from "../state/inbox-filter.js";
import { useComponents } from "./config.js";
import { ConfiguredStatus } from "./connection-status.js";
import { ConversationList } from "./conversation-list.js";
import { IconButton } from "./icon-button.js";
import { lazyPart } from "./lazy.js";
import { useFormat } from "./settings.js";
import { usePaneFocus } from "./use-pane-focus.js";

const Panes = /* @__PURE__ */ lazyPart(async () => (await import("./conversation.js")).Panes, Placeholder);

/** The props of {@link Chat}. */
export interface ChatProps {
  /** The open conversation, or null for none. If it is undefined, the component keeps the selection itself. */
  conv?: string | null;
  /** Called when the user opens a conversation or returns to the list. */
  onSelect?(this: void, conv: string | null): void;
  /** Lists only the conversations that match. */
  filter?: InboxFilter;
}

/** A complete chat: the conversation list, the open conversation and its threads. It fills its parent, and shows one pane if that is narrow. */
export function Chat({ conv: controlled, onSelect, filter }: ChatProps): ReactElement {
  const { ConversationList: List = ConversationList } = useComponents();
  const format = useFormat();
  const [selected, setSelected] = useState<string | null>(null);
  const conv = controlled === undefined ? selected : controlled;
  const [jump, setJump] = useState<{ conv: string | null; seq?: number }>();
  useEffect(() => setJump((old) => (old?.conv === conv ? old : undefined)), [conv]);
  const select = (next: string | null, seq?: number) => {
    setJump({ conv: next, seq });
    setSelected(next);
    onSelect?.(next);
  };
  useEffect(Panes.preload, []); // the inbox appears first, but the network may be gone by the time that a conversation is opened
  const element = usePaneFocus(conv, ".chatnode-scroller");
  return (
    <div ref={element} className="chatnode chatnode-chat" dir={format.dir} data-open={!!conv || undefined}>
      <ConfiguredStatus />
      <div className="chatnode-panes">
        <List selected={conv ?? undefined} onSelect={select} filter={filter} />
        {conv && <Panes key={conv} conv={conv} jump={jump?.conv === conv ? jump : undefined} onBack={() => select(null)} />}
        {!conv && <p className="chatnode-notice">{format.text("chooseConversation")}</p>}
      </div>
    </div>
  );
}

/** The outline of a conversation, for server rendering and while its code loads. */
function Placeholder({ onBack, failure }: { onBack?(this: void): void; failure?: ReactElement }): ReactElement {
  const format = useFormat();
  return (
    <div className="chatnode-pane">
      <div className="chatnode-header"><IconButton icon="back" label={format.text("back")} onClick={onBack} /></div>
      <div className="chatnode-notice">{failure ?? format.text("loading")}</div>
      <div className="chatnode-composer"><textarea className="chatnode-reset" disabled rows={1} aria-label={format.text("write")} /></div>
    </div>
  );
}
