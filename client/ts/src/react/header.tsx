"use client";
import { useState, type ReactElement } from "react";
import { partnerOf } from "../names.js";
import { useComponents } from "./config.js";
import { ConfiguredAvatar } from "./configured-avatar.js";
import { ConversationMenu, Members, Search } from "./conversation-dialogs.js";
import { Icon, IconButton } from "./icon-button.js";
import { useConversationTitle } from "./names.js";
import { useChat, usePerson, useSignOut } from "./provider.js";
import { useFeature, useFormat } from "./settings.js";
import { useBlocking } from "./use-blocking.js";
import { useConversationActions } from "./use-conversation-actions.js";
import { useGrants } from "./use-grants.js";
import { useRequest } from "./use-request.js";
import { useTimeline } from "./use-timeline.js";

/** The props of `Conversation` and {@link Header}. */
export interface HeaderProps {
  conv: string;
  /** Adds a back button, which is visible when the conversation list is not. It is also called after the user has left the conversation. */
  onBack?(this: void): void;
  /** The message that `Conversation` scrolls to and highlights. */
  focus?: number;
}

/** The title of a conversation, with its search, members and menu. */
export function Header({ conv, onBack }: HeaderProps): ReactElement {
  const { Search: Finder = Search, Members: People = Members, ConversationMenu: Options = ConversationMenu } = useComponents();
  const [format, grants, request] = [useFormat(), useGrants(), useRequest()];
  const { row, info, error, jumpTo } = useTimeline(conv);
  const [title, partner] = [useConversationTitle(conv, row, info), partnerOf(conv, useChat().user)];
  const { muted, hasMembers, setMuted, setArchived, leave } = useConversationActions(conv);
  const { setBlocked } = useBlocking(conv);
  const { bot } = usePerson(partner);
  const searches = useFeature("search") && grants.search && !!info && !error;
  const [open, setOpen] = useState<"search" | "members" | Element>();
  const dialog = { conv, onClose: () => setOpen(undefined) };
  const back = onBack && <IconButton icon="back" label={format.text("back")} onClick={onBack} />;
  if (useSignOut().signedOut) return <div className="chatnode chatnode-header" dir={format.dir}>{back}</div>;
  const controls = (
    <>
      {searches && <IconButton icon="search" label={format.text("searchMessages")} aria-haspopup="dialog" onClick={() => setOpen("search")} />}
      {hasMembers && <IconButton icon="users" label={format.text("members")} aria-haspopup="dialog" onClick={() => setOpen("members")} />}
      {(setMuted || setArchived || setBlocked || leave) && (
        <IconButton icon="more" label={format.text("conversationMenu")} aria-haspopup="menu" onClick={(event) => setOpen(event.currentTarget)} />
      )}
      {open === "search" && searches && <Finder {...dialog} onSelect={(_, seq) => request.run(() => jumpTo(seq))} />}
      {open === "members" && hasMembers && <People {...dialog} />}
      {typeof open === "object" && <Options {...dialog} anchor={open} onRequest={request.run} onLeft={onBack} />}
    </>
  );
  return (
    <div className="chatnode chatnode-header" dir={format.dir}>
      {back}
      {partner ? <ConfiguredAvatar user={partner} /> : <ConfiguredAvatar conv={conv} name={title} avatar={info?.avatar ?? row?.avatar} />}
      <h2 className="chatnode-reset">
        <span dir="auto">{title}</span>
        {bot && <span className="chatnode-bot">{format.text("bot")}</span>}
        {muted && <Icon icon="mute" label={format.text("muted")} />}
      </h2>
      {controls}
      {request.error && <p className="chatnode-error" role="alert">{format.error(request.error)}</p>}
    </div>
  );
}
