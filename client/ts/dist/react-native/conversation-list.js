import { jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { memo, useState } from "react";
import { FlatList } from "react-native";
import { useChat, useSignOut } from "../react/provider.js";
import { useFeature, useFormat } from "../react/settings.js";
import { listErrorText, unreadOf, useConversations } from "../react/use-conversations.js";
import { useGrants } from "../react/use-grants.js";
import { useComponents } from "./config.js";
import { ConnectionStatus } from "./connection-status.js";
import { Bar, IconButton, Notice, Page } from "./controls.js";
import { ArchiveItem, ConversationItem } from "./conversation-item.js";
import { NewConversation } from "./new-conversation.js";
import { ChatScreen, Stack } from "./screen.js";
import { Search } from "./search.js";
/** The user's conversations, with the search and a button that starts a conversation. */
export function ConversationList(props) {
    return _jsx(ChatScreen, { children: _jsx(Inbox, { ...props }) });
}
function Inbox({ onSelect, filter, actions }) {
    const { Search: Finder = Search, NewConversation: Starter = NewConversation } = useComponents();
    const [format, grants, { rows, active, archived, status, error }] = [useFormat(), useGrants(), useConversations(filter)];
    const [chat, { signedOut }] = [useChat(), useSignOut()];
    const searches = useFeature("search") && grants.search && !signedOut;
    const starts = useFeature("newConversation") && (grants.createDirect || grants.createGroup) && !signedOut;
    const [page, setPage] = useState();
    if (signedOut && page)
        setPage(undefined);
    const close = () => setPage(undefined);
    const started = (conv) => {
        close();
        onSelect(conv);
    };
    const listOf = (data, header) => (_jsx(FlatList, { data: data, keyExtractor: ({ conv }) => conv, renderItem: ({ item }) => _jsx(Row, { row: item, onSelect: onSelect }), ListHeaderComponent: header }));
    const whyEmpty = rows.length ? "allArchived" : status === "live" ? "noConversations" : "loading";
    const pages = {
        search: _jsx(Finder, { rows: rows, onSelect: onSelect, onClose: close }),
        start: _jsx(Starter, { rows: rows, onSelect: started, onClose: close }),
        archive: _jsx(Page, { title: format.text("archived"), onClose: close, children: listOf(archived) }),
    };
    return (_jsxs(Stack, { over: page && pages[page], children: [_jsxs(Bar, { title: format.text("conversations"), children: [searches && _jsx(IconButton, { icon: "search", label: format.text("search"), onPress: () => setPage("search") }), starts && _jsx(IconButton, { icon: "add", label: format.text("newConversation"), onPress: () => setPage("start") }), actions] }), _jsx(ConnectionStatus, {}), !active.length && _jsx(Notice, { text: error ? listErrorText(format, error) : format.text(whyEmpty) }), listOf(active, archived.length ? _jsx(ArchiveItem, { unread: unreadOf(archived, chat.now()), onPress: () => setPage("archive") }) : undefined)] }));
}
const Row = /* @__PURE__ */ memo(function Row(props) {
    const { ConversationItem: Item = ConversationItem } = useComponents();
    return _jsx(Item, { ...props });
});
