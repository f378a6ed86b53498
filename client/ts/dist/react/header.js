"use client";
import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { useState } from "react";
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
/** The title of a conversation, with its search, members and menu. */
export function Header({ conv, onBack }) {
    const { Search: Finder = Search, Members: People = Members, ConversationMenu: Options = ConversationMenu } = useComponents();
    const [format, grants, request] = [useFormat(), useGrants(), useRequest()];
    const { row, info, error, jumpTo } = useTimeline(conv);
    const [title, partner] = [useConversationTitle(conv, row, info), partnerOf(conv, useChat().user)];
    const { muted, hasMembers, setMuted, setArchived, leave } = useConversationActions(conv);
    const { setBlocked } = useBlocking(conv);
    const { bot } = usePerson(partner);
    const searches = useFeature("search") && grants.search && !!info && !error;
    const [open, setOpen] = useState();
    const dialog = { conv, onClose: () => setOpen(undefined) };
    const back = onBack && _jsx(IconButton, { icon: "back", label: format.text("back"), onClick: onBack });
    if (useSignOut().signedOut)
        return _jsx("div", { className: "chatnode chatnode-header", dir: format.dir, children: back });
    const controls = (_jsxs(_Fragment, { children: [searches && _jsx(IconButton, { icon: "search", label: format.text("searchMessages"), "aria-haspopup": "dialog", onClick: () => setOpen("search") }), hasMembers && _jsx(IconButton, { icon: "users", label: format.text("members"), "aria-haspopup": "dialog", onClick: () => setOpen("members") }), (setMuted || setArchived || setBlocked || leave) && (_jsx(IconButton, { icon: "more", label: format.text("conversationMenu"), "aria-haspopup": "menu", onClick: (event) => setOpen(event.currentTarget) })), open === "search" && searches && _jsx(Finder, { ...dialog, onSelect: (_, seq) => request.run(() => jumpTo(seq)) }), open === "members" && hasMembers && _jsx(People, { ...dialog }), typeof open === "object" && _jsx(Options, { ...dialog, anchor: open, onRequest: request.run, onLeft: onBack })] }));
    return (_jsxs("div", { className: "chatnode chatnode-header", dir: format.dir, children: [back, partner ? _jsx(ConfiguredAvatar, { user: partner }) : _jsx(ConfiguredAvatar, { conv: conv, name: title, avatar: info?.avatar ?? row?.avatar }), _jsxs("h2", { className: "chatnode-reset", children: [_jsx("span", { dir: "auto", children: title }), bot && _jsx("span", { className: "chatnode-bot", children: format.text("bot") }), muted && _jsx(Icon, { icon: "mute", label: format.text("muted") })] }), controls, request.error && _jsx("p", { className: "chatnode-error", role: "alert", children: format.error(request.error) })] }));
}
