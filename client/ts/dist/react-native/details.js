import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { useState } from "react";
import { FlatList } from "react-native";
import { useConversationTitle, useName } from "../react/names.js";
import { useFormat } from "../react/settings.js";
import { useBlocking } from "../react/use-blocking.js";
import { useConversationActions } from "../react/use-conversation-actions.js";
import { useMembers } from "../react/use-members.js";
import { useRequest } from "../react/use-request.js";
import { useTimeline } from "../react/use-timeline.js";
import { Confirmation } from "./confirmation.js";
import { Field, IconButton, MenuItem, Notice, Page, SubmitButton, TextButton } from "./controls.js";
import { PeoplePicker, PersonRow } from "./people.js";
import { Sheet } from "./screen.js";
/** The screen on which the user sees the members of a conversation, and mutes, archives or leaves it, or blocks the other user. */
export function Details({ conv, onClose, onLeft = onClose }) {
    const [format, { row, info }, { run, busy, error }] = [useFormat(), useTimeline(conv), useRequest()];
    const { muted, archived, hasMembers, setMuted, setArchived, leave } = useConversationActions(conv);
    const title = useConversationTitle(conv, row, info);
    const [showsMembers, setShowsMembers] = useState(false);
    const [leaving, setLeaving] = useState(); // kept, because the permission may end before the response arrives
    const warning = format.text(info?.listed ? "leavePublicWarning" : "leaveWarning");
    if (showsMembers && hasMembers)
        return _jsx(Members, { conv: conv, onClose: () => setShowsMembers(false) });
    return (_jsxs(Page, { title: title, onClose: onClose, children: [hasMembers && _jsx(MenuItem, { label: format.text("memberCount", { count: info.member_count }), onPress: () => setShowsMembers(true) }), setMuted && _jsx(MenuItem, { label: format.text(muted ? "unmute" : "mute"), disabled: busy, onPress: () => run(() => setMuted(!muted)) }), setArchived && _jsx(MenuItem, { label: format.text(archived ? "unarchive" : "archive"), disabled: busy, onPress: () => run(() => setArchived(!archived)) }), _jsx(BlockItem, { conv: conv }), leave && _jsx(MenuItem, { color: "danger", label: format.text("leave"), onPress: () => setLeaving(() => leave) }), _jsx(Notice, { error: true, text: error && format.error(error) }), leaving && (_jsx(Sheet, { title: format.text("leaveTitle", { title }), onClose: () => setLeaving(undefined), children: _jsx(Confirmation, { text: warning, action: format.text("leave"), request: leaving, onDone: onLeft }) }))] }));
}
function BlockItem({ conv }) {
    const format = useFormat();
    const { other, blocked, setBlocked } = useBlocking(conv);
    const name = useName(other);
    const { run, busy, error } = useRequest();
    const [asking, setAsking] = useState(false);
    const close = () => setAsking(false);
    if (!setBlocked)
        return null;
    return (_jsxs(_Fragment, { children: [blocked && _jsx(MenuItem, { label: format.text("unblockUser", { name }), disabled: busy, onPress: () => run(() => setBlocked(false)) }), !blocked && _jsx(MenuItem, { color: "danger", label: format.text("blockUser", { name }), onPress: () => setAsking(true) }), _jsx(Notice, { error: true, text: error && format.error(error) }), asking && (_jsx(Sheet, { title: format.text("blockTitle", { name }), onClose: close, children: _jsx(Confirmation, { text: format.text("blockExplanation"), action: format.text("block"), request: () => setBlocked(true), onDone: close }) }))] }));
}
function Members({ conv, onClose }) {
    const [format, { info }, { run, busy, error }] = [useFormat(), useTimeline(conv), useRequest()];
    const [text, setText] = useState("");
    const [picked, setPicked] = useState();
    const { members, more, partial, waiting, add, remove, makeOwner } = useMembers(conv, text);
    if (picked && add) {
        const done = () => setPicked(undefined);
        return (_jsxs(Page, { title: format.text("addPeople"), onClose: done, children: [_jsx(PeoplePicker, { picked: picked, without: info?.members.map(({ user }) => user), onChange: setPicked }), _jsx(Notice, { error: true, text: error && format.error(error) }), _jsx(SubmitButton, { label: format.text("add"), disabled: busy || !picked.length, onPress: () => run(() => add(picked.map(({ user }) => user)), done) })] }));
    }
    const note = members.length ? partial && format.text("partialMembers", { number: members.length }) : format.text(waiting ? "loading" : "noMembersFound");
    return (_jsxs(Page, { title: format.text("members"), onClose: onClose, children: [_jsx(Field, { label: format.text("searchMembers"), value: text, autoCapitalize: "none", onChangeText: setText }), _jsx(FlatList, { data: members, keyExtractor: ({ user }) => user, keyboardShouldPersistTaps: "handled", renderItem: ({ item }) => _jsx(Member, { ...item, remove: remove, makeOwner: makeOwner }), ListFooterComponent: more ? _jsx(MenuItem, { color: "accent", label: format.text("showMore"), onPress: more }) : _jsx(Notice, { text: note }) }), add && _jsx(SubmitButton, { label: format.text("addPeople"), onPress: () => setPicked([]) })] }));
}
function Member({ user, role, removable, promotable, remove, makeOwner }) {
    const [format, name] = [useFormat(), useName(user)];
    const [asking, setAsking] = useState();
    const close = () => setAsking(undefined);
    return (_jsxs(PersonRow, { user: user, name: name, detail: role === "owner" || role === "admin" || role === "reader" ? format.text(role) : "", children: [promotable && _jsx(TextButton, { label: format.text("makeOwner"), onPress: () => setAsking("promote") }), removable && _jsx(IconButton, { icon: "close", label: format.text("removeUser", { name }), onPress: () => setAsking("remove") }), asking === "remove" && (_jsx(Sheet, { title: format.text("removeUserTitle", { name }), onClose: close, children: _jsx(Confirmation, { action: format.text("remove"), request: () => remove(user), onDone: close }) })), asking === "promote" && (_jsx(Sheet, { title: format.text("makeUserOwner", { name }), onClose: close, children: _jsx(Confirmation, { text: format.text("ownerWarning"), action: format.text("makeOwner"), request: () => makeOwner(user), onDone: close }) }))] }));
}
