import { useCallback, useEffect, useMemo, useState, type ReactElement } from "react";
import { View } from "react-native";
import { partnerOf } from "../names.js";
import { useConversationTitle } from "../react/names.js";
import { useChat, useSignOut } from "../react/provider.js";
import { useFeature, useFormat } from "../react/settings.js";
import { useBlocking } from "../react/use-blocking.js";
import { useConversationActions } from "../react/use-conversation-actions.js";
import { useOpenThread, useUnreadTargets, type ThreadTarget } from "../react/use-navigation.js";
import { useGrants } from "../react/use-grants.js";
import { useRequest } from "../react/use-request.js";
import { useTimeline } from "../react/use-timeline.js";
import { timelineOf } from "../timeline.js";
import { ConfiguredAvatar } from "./avatar.js";
import { Composer } from "./composer.js";
import { useComponents } from "./config.js";
import { ConnectionStatus } from "./connection-status.js";
import { Bar, IconButton, layout, Notice, Page, TextButton } from "./controls.js";
import { Details } from "./details.js";
import { useBackButton, type Destination } from "./device.js";
import { MessageList } from "./message-list.js";
import { ChatScreen, Stack } from "./screen.js";
import { Search } from "./search.js";
import { useColors } from "./theme.js";

/** The props of {@link Conversation}. */
export interface ConversationProps extends Destination {
  /** Adds a back button, and handles Android's. */
  onBack?(this: void): void;
}

/** The props of {@link Header}. Each function is set only if the header should offer it. */
export interface HeaderProps {
  conv: string;
  onBack?(this: void): void;
  onSearch?(this: void): void;
  onDetails?(this: void): void;
}

/** The props of {@link Thread}. */
export interface ThreadProps {
  conv: string;
  /** The sequence number of the thread's first message. */
  root: number;
  onClose(this: void): void;
}

/** One conversation, with its header, messages, composer and threads. */
export function Conversation({ conv, root, seq, onBack }: ConversationProps): ReactElement {
  const destination = useMemo(() => ({ conv, root, seq }), [conv, root, seq]);
  return <ChatScreen><ConversationPages key={conv} destination={destination} onBack={onBack} /></ChatScreen>;
}

/** Goes to `destination` whenever that is a new object. */
export function ConversationPages({ destination, onBack }: { destination: Destination; onBack?(this: void): void }): ReactElement {
  const { conv } = destination;
  const { Header: Top = Header, MessageList: List = MessageList, Composer: Input = Composer } = useComponents();
  const { Thread: Replies = Thread, Search: Finder = Search, Details: Options = Details } = useComponents();
  const [chat, grants, { hasMembers, setMuted, setArchived, leave }] = [useChat(), useGrants(), useConversationActions(conv)];
  const { setBlocked } = useBlocking(conv);
  const [root, openThread] = useOpenThread(conv);
  const [page, setPage] = useState<"search" | "details">();
  if (useSignOut().signedOut && page) setPage(undefined);
  const openRoot = useCallback((seq: number) => openThread({ root: seq }), [openThread]);
  const close = () => setPage(undefined);
  const go = (to: Destination) => {
    close();
    openThread(to.root ? { root: to.root, seq: to.seq } : undefined);
    if (to.seq && !to.root) timelineOf(chat, conv).jumpTo(to.seq).catch(() => {}); // the list shows the timeline's errors
  };
  useEffect(() => go(destination), [destination]);
  useBackButton(page || root ? undefined : onBack);
  const onSearch = useFeature("search") && grants.search ? () => setPage("search") : undefined;
  const onDetails = hasMembers || setMuted || setArchived || setBlocked || leave ? () => setPage("details") : undefined;
  const pages = {
    search: <Finder conv={conv} onSelect={(_, seq) => go({ conv, seq })} onClose={close} />,
    details: <Options conv={conv} onClose={close} onLeft={onBack} />,
  };
  return (
    <Stack over={page ? pages[page] : root > 0 && <Replies key={root} conv={conv} root={root} onClose={() => openThread()} />}>
      <Top {...{ conv, onBack, onSearch, onDetails }} />
      <ConnectionStatus />
      <UnreadLinks conv={conv} onOpenThread={openThread} />
      <List conv={conv} onOpenThread={openRoot} />
      <Input conv={conv} />
    </Stack>
  );
}

/** The buttons that lead to unread replies and mentions. */
function UnreadLinks({ conv, onOpenThread }: { conv: string; onOpenThread(this: void, target: ThreadTarget): void }): ReactElement {
  const [format, { bubble }, { findReply, showMention }, { run, error }] = [useFormat(), useColors(), useUnreadTargets(conv), useRequest()];
  return (
    <View style={[layout.wrap, layout.center, { columnGap: 24, backgroundColor: bubble }]}>
      {findReply && <TextButton label={format.text("newReplies")} onPress={() => run(findReply, onOpenThread)} />}
      {showMention && <TextButton label={format.text("mentioned")} onPress={() => run(showMention)} />}
      <Notice error text={(findReply ?? showMention) && error && format.error(error)} />
    </View>
  );
}

/** The top bar of a conversation. */
export function Header({ conv, onBack, onSearch, onDetails }: HeaderProps): ReactElement {
  const [{ user }, format, { row, info }] = [useChat(), useFormat(), useTimeline(conv)];
  const title = useConversationTitle(conv, row, info);
  if (useSignOut().signedOut) return <Bar title={format.text("conversations")} onBack={onBack} />;
  return (
    <Bar title={title} onBack={onBack} picture={<ConfiguredAvatar user={partnerOf(conv, user)} conv={conv} name={title} avatar={row?.avatar} />}>
      {onSearch && <IconButton icon="search" label={format.text("search")} onPress={onSearch} />}
      {onDetails && <IconButton icon="more" label={format.text("conversationMenu")} onPress={onDetails} />}
    </Bar>
  );
}

/** A message with its replies, and a composer for more. */
export function Thread(props: ThreadProps): ReactElement {
  return <ChatScreen><ThreadPage {...props} /></ChatScreen>;
}

function ThreadPage({ conv, root, onClose }: ThreadProps): ReactElement {
  const { MessageList: List = MessageList, Composer: Input = Composer } = useComponents();
  return (
    <Page title={useFormat().text("thread")} onClose={onClose}>
      <ConnectionStatus />
      <List conv={conv} root={root} />
      <Input conv={conv} root={root} />
    </Page>
  );
}
