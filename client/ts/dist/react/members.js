"use client";
import { jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { useState } from "react";
import { ConfiguredAvatar } from "./configured-avatar.js";
import { Dialog } from "./dialog.js";
import { FormDialog } from "./form-dialog.js";
import { IconButton } from "./icon-button.js";
import { useAuthor } from "./names.js";
import { useFormat } from "./settings.js";
import { useMembers } from "./use-members.js";
import { useTimeline } from "./use-timeline.js";
import { UserLabel, UserPicker } from "./user-picker.js";
export function Members({ conv, onClose }) {
    const [format, { info }] = [useFormat(), useTimeline(conv)];
    const [text, setText] = useState("");
    const [adding, setAdding] = useState();
    const { members, more, partial, waiting, add, remove, makeOwner } = useMembers(conv, text);
    const label = format.text("searchMembers");
    const note = !members.length ? format.text(waiting ? "loading" : "noMembersFound") : partial && format.text("partialMembers", { number: members.length });
    return (_jsxs(Dialog, { title: format.text("members"), className: "chatnode-finder", onClose: onClose, children: [_jsxs("div", { className: "chatnode-finder-bar", children: [_jsx("input", { type: "search", className: "chatnode-input", value: text, maxLength: 200, placeholder: label, "aria-label": label, onChange: ({ target }) => setText(target.value) }), add && _jsx("button", { type: "button", className: "chatnode-button", onClick: () => setAdding({ people: [], text: "" }), children: format.text("addPeople") })] }), _jsx("ul", { className: "chatnode-reset", children: members.map((member) => _jsx(Member, { ...member, remove: remove, makeOwner: makeOwner }, member.user)) }), _jsx("p", { className: "chatnode-note", role: "status", children: note }), more && _jsx("button", { type: "button", className: "chatnode-link", onClick: more, children: format.text("showMore") }), add && adding && (_jsx(FormDialog, { title: format.text("addPeople"), action: format.text("add"), disabled: !adding.people.length || !!adding.text.trim(), request: () => add(adding.people.map(({ user }) => user)), onClose: () => setAdding(undefined), children: _jsx(UserPicker, { label: format.text("members"), value: adding, without: info?.members.map(({ user }) => user), onChange: setAdding }) }))] }));
}
function Member({ user, role, removable, promotable, remove, makeOwner }) {
    const [format, name] = [useFormat(), useAuthor(user)];
    const [asking, setAsking] = useState();
    const close = () => setAsking(undefined);
    return (_jsxs("li", { className: "chatnode-person", children: [_jsx(ConfiguredAvatar, { user: user }), _jsx("bdi", { children: name }), _jsx(UserLabel, { user: user }), role !== "writer" && role !== "none" && _jsx("small", { children: format.text(role) }), promotable && _jsx(IconButton, { icon: "crown", label: format.text("makeUserOwner", { name }), onClick: () => setAsking("promote") }), removable && _jsx(IconButton, { icon: "trash", label: format.text("removeUser", { name }), onClick: () => setAsking("remove") }), removable && asking === "remove" && (_jsx(FormDialog, { title: format.text("removeUserTitle", { name }), action: format.text("remove"), danger: true, request: () => remove(user), onClose: close })), asking === "promote" && (_jsx(FormDialog, { title: format.text("makeUserOwner", { name }), action: format.text("makeOwner"), request: () => makeOwner(user), onClose: close, children: _jsx("p", { className: "chatnode-reset", children: format.text("ownerWarning") }) }))] }));
}
