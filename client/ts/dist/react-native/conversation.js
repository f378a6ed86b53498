import { jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { useCallback, useEffect, useMemo, useState } from "react";
import { View } from "react-native";
import { partnerOf } from "../names.js";
import { useConversationTitle } from "../react/names.js";
import { useChat, useSignOut } from "../react/provider.js";
import { useFeature, useFormat } from "../react/settings.js";
import { useBlocking } from "../react/use-blocking.js";
import { useConversationActions } from "../react/use-conversation-actions.js";
import { useOpenThread, useUnreadTargets } from "../react/use-navigation.js";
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
import { useBackButton } from "./device.js";
import { MessageList } from "./message-list.js";
import { ChatScreen, Stack } from "./screen.js";
import { Search } from "./search.js";
import { useColors } from "./theme.js";
/** One conversation, with its header, messages, composer and threads. */
export function Conversation({ conv, root, seq, onBack }) {
    const destination = useMemo(() => ({ conv, root, seq }), [conv, root, seq]);
    return _jsx(ChatScreen, { children: _jsx(ConversationPages, { destination: destination, onBack: onBack }, conv) });
}
/** Goes to `destination` whenever that is a new object. */
export function ConversationPages({ destination, onBack }) {
    const { conv } = destination;
    const { Header: Top = Header, MessageList: List = MessageList, Composer: Input = Composer } = useComponents();
    const { Thread: Replies = Thread, Search: Finder = Search, Details: Options = Details } = useComponents();
    const [chat, grants, { hasMembers, setMuted, setArchived, leave }] = [useChat(), useGrants(), useConversationActions(conv)];
    const { setBlocked } = useBlocking(conv);
    const [root, openThread] = useOpenThread(conv);
    const [page, setPage] = useState();
    if (useSignOut().signedOut && page)
        setPage(undefined);
    const openRoot = useCallback((seq) => openThread({ root: seq }), [openThread]);
    const close = () => setPage(undefined);
    const go = (to) => {
        close();
        openThread(to.root ? { root: to.root, seq: to.seq } : undefined);
        if (to.seq && !to.root)
            timelineOf(chat, conv).jumpTo(to.seq).catch(() => { }); // the list shows the timeline's errors
    };
    useEffect(() => go(destination), [destination]);
    useBackButton(page || root ? undefined : onBack);
    const onSearch = useFeature("search") && grants.search ? () => setPage("search") : undefined;
    const onDetails = hasMembers || setMuted || setArchived || setBlocked || leave ? () => setPage("details") : undefined;
    const pages = {
        search: _jsx(Finder, { conv: conv, onSelect: (_, seq) => go({ conv, seq }), onClose: close }),
        details: _jsx(Options, { conv: conv, onClose: close, onLeft: onBack }),
    };
    return (_jsxs(Stack, { over: page ? pages[page] : root > 0 && _jsx(Replies, { conv: conv, root: root, onClose: () => openThread() }, root), children: [_jsx(Top, { conv, onBack, onSearch, onDetails }), _jsx(ConnectionStatus, {}), _jsx(UnreadLinks, { conv: conv, onOpenThread: openThread }), _jsx(List, { conv: conv, onOpenThread: openRoot }), _jsx(Input, { conv: conv })] }));
}
/** The buttons that lead to unread replies and mentions. */
function UnreadLinks({ conv, onOpenThread }) {
    const [format, { bubble }, { findReply, showMention }, { run, error }] = [useFormat(), useColors(), useUnreadTargets(conv), useRequest()];
    return (_jsxs(View, { style: [layout.wrap, layout.center, { columnGap: 24, backgroundColor: bubble }], children: [findReply && _jsx(TextButton, { label: format.text("newReplies"), onPress: () => run(findReply, onOpenThread) }), showMention && _jsx(TextButton, { label: format.text("mentioned"), onPress: () => run(showMention) }), _jsx(Notice, { error: true, text: (findReply ?? showMention) && error && format.error(error) })] }));
}
/** The top bar of a conversation. */
export function Header({ conv, onBack, onSearch, onDetails }) {
    const [{ user }, format, { row, info }] = [useChat(), useFormat(), useTimeline(conv)];
    const title = useConversationTitle(conv, row, info);
    if (useSignOut().signedOut)
        return _jsx(Bar, { title: format.text("conversations"), onBack: onBack });
    return (_jsxs(Bar, { title: title, onBack: onBack, picture: _jsx(ConfiguredAvatar, { user: partnerOf(conv, user), conv: conv, name: title, avatar: row?.avatar }), children: [onSearch && _jsx(IconButton, { icon: "search", label: format.text("search"), onPress: onSearch }), onDetails && _jsx(IconButton, { icon: "more", label: format.text("conversationMenu"), onPress: onDetails })] }));
}
/** A message with its replies, and a composer for more. */
export function Thread(props) {
    return _jsx(ChatScreen, { children: _jsx(ThreadPage, { ...props }) });
}
function ThreadPage({ conv, root, onClose }) {
    const { MessageList: List = MessageList, Composer: Input = Composer } = useComponents();
    return (_jsxs(Page, { title: useFormat().text("thread"), onClose: onClose, children: [_jsx(ConnectionStatus, {}), _jsx(List, { conv: conv, root: root }), _jsx(Input, { conv: conv, root: root })] }));
}
