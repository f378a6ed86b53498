import { memo, useState, type ReactElement, type ReactNode } from "react";
import { FlatList } from "react-native";
import type { FeedRow } from "../protocol.js";
import { useChat, useSignOut } from "../react/provider.js";
import { useFeature, useFormat } from "../react/settings.js";
import { listErrorText, unreadOf, useConversations } from "../react/use-conversations.js";
import { useGrants } from "../react/use-grants.js";
import type { InboxFilter } from "../state/inbox-filter.js";
import { useComponents } from "./config.js";
import { ConnectionStatus } from "./connection-status.js";
import { Bar, IconButton, Notice, Page } from "./controls.js";
import { ArchiveItem, ConversationItem, type ConversationItemProps } from "./conversation-item.js";
import { NewConversation } from "./new-conversation.js";
import { ChatScreen, Stack } from "./screen.js";
import { Search } from "./search.js";

/** The props of {@link ConversationList}. */
export interface ConversationListProps {
  /** Called with the chosen conversation, and with the sequence number if the user chose a search result. */
  onSelect(this: void, conv: string, seq?: number): void;
  /** Lists only the conversations that match. */
  filter?: InboxFilter;
  /** The app's own buttons for the top bar. */
  actions?: ReactNode;
}

/** The user's conversations, with the search and a button that starts a conversation. */
export function ConversationList(props: ConversationListProps): ReactElement {
  return <ChatScreen><Inbox {...props} /></ChatScreen>;
}

function Inbox({ onSelect, filter, actions }: ConversationListProps): ReactElement {
  const { Search: Finder = Search, NewConversation: Starter = NewConversation } = useComponents();
  const [format, grants, { rows, active, archived, status, error }] = [useFormat(), useGrants(), useConversations(filter)];
  const [chat, { signedOut }] = [useChat(), useSignOut()];
  const searches = useFeature("search") && grants.search && !signedOut;
  const starts = useFeature("newConversation") && (grants.createDirect || grants.createGroup) && !signedOut;
  const [page, setPage] = useState<"search" | "start" | "archive">();
  if (signedOut && page) setPage(undefined);
  const close = () => setPage(undefined);
  const started = (conv: string) => {
    close();
    onSelect(conv);
  };
  const listOf = (data: readonly FeedRow[], header?: ReactElement) => (
    <FlatList data={data} keyExtractor={({ conv }) => conv} renderItem={({ item }) => <Row row={item} onSelect={onSelect} />} ListHeaderComponent={header} />
  );
  const whyEmpty = rows.length ? "allArchived" : status === "live" ? "noConversations" : "loading";
  const pages = {
    search: <Finder rows={rows} onSelect={onSelect} onClose={close} />,
    start: <Starter rows={rows} onSelect={started} onClose={close} />,
    archive: <Page title={format.text("archived")} onClose={close}>{listOf(archived)}</Page>,
  };
  return (
    <Stack over={page && pages[page]}>
      <Bar title={format.text("conversations")}>
        {searches && <IconButton icon="search" label={format.text("search")} onPress={() => setPage("search")} />}
        {starts && <IconButton icon="add" label={format.text("newConversation")} onPress={() => setPage("start")} />}
        {actions}
      </Bar>
      <ConnectionStatus />
      {!active.length && <Notice text={error ? listErrorText(format, error) : format.text(whyEmpty)} />}
      {listOf(active, archived.length ? <ArchiveItem unread={unreadOf(archived, chat.now())} onPress={() => setPage("archive")} /> : undefined)}
    </Stack>
  );
}

const Row = /* @__PURE__ */ memo(function Row(props: ConversationItemProps): ReactElement {
  const { ConversationItem: Item = ConversationItem } = useComponents();
  return <Item {...props} />;
});
