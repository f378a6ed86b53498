"use client";
import { jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { useId, useRef, useState } from "react";
import { ConfiguredAvatar } from "./configured-avatar.js";
import { IconButton } from "./icon-button.js";
import { useFormat } from "./settings.js";
import { useUserLabel } from "./use-guests.js";
import { usePeopleSearch } from "./use-search.js";
/** Marks a bot or a guest. */
export function UserLabel({ user }) {
    const label = useUserLabel(user);
    return label ? _jsxs("small", { children: ["\u00A0", label] }) : null;
}
/** Picks users by name, ID or address. */
export function UserPicker({ label, value: { people, text }, max = Infinity, without = [], onChange }) {
    const [format, id] = [useFormat(), useId()];
    const input = useRef(null);
    const [highlighted, highlight] = useState();
    const search = usePeopleSearch(text, [...without, ...people.map(({ user }) => user)]);
    const full = people.length >= max;
    const offered = full ? [] : search.people;
    const at = Math.max(text.trim() ? 0 : -1, offered.findIndex(({ user }) => user === highlighted));
    const unconfirmed = people.filter(({ found }) => !found).map(({ user }) => user).join(", ");
    const change = (next, typed = "") => {
        onChange({ people: next, text: typed });
        highlight(undefined);
        input.current.focus();
    };
    const onKeyDown = (event) => {
        const { key } = event;
        if (event.nativeEvent.isComposing)
            return;
        if (key === "ArrowDown")
            highlight((offered[at + 1] ?? offered[0])?.user);
        else if (key === "ArrowUp")
            highlight((offered[at - 1] ?? offered.at(-1))?.user);
        else if (key === "Enter" && offered[at])
            change([...people, offered[at]]);
        else if (key === "Backspace" && !text && !event.repeat)
            change(people.slice(0, -1));
        else
            return;
        event.preventDefault();
    };
    return (_jsxs("div", { className: "chatnode-user-picker", children: [_jsx("label", { htmlFor: id, children: label }), _jsx("ul", { className: "chatnode-picked", children: people.map(({ user, name, found }) => (_jsxs("li", { children: [_jsx("bdi", { children: name }), found && _jsx(UserLabel, { user: user }), _jsx(IconButton, { icon: "close", label: format.text("removeUser", { name }), onClick: () => change(people.filter((one) => one.user !== user), text) })] }, user))) }), _jsx("input", { ref: input, id: id, className: "chatnode-input", value: text, readOnly: full, placeholder: format.text("nameOrUsername"), "data-autofocus": true, role: "combobox", "aria-expanded": offered.length > 0, "aria-controls": `${id}-list`, "aria-activedescendant": offered[at] && `${id}-${at}`, autoComplete: "off", autoCapitalize: "none", spellCheck: false, onChange: ({ target }) => change(people, target.value), onKeyDown: onKeyDown }), _jsx("ul", { className: "chatnode-reset", id: `${id}-list`, role: "listbox", "aria-label": format.text("peopleSuggestions"), hidden: !offered.length, children: offered.map((person, i) => (_jsxs("li", { id: `${id}-${i}`, className: "chatnode-person", role: "option", "aria-selected": i === at, onClick: () => change([...people, person]), children: [person.found && _jsx(ConfiguredAvatar, { user: person.user }), _jsx("bdi", { children: person.name }), person.handle !== person.name && _jsx("small", { dir: "ltr", children: person.handle })] }, person.user))) }), _jsx("p", { className: "chatnode-note", role: "status", children: text.trim() && !offered.length && !search.waiting ? format.text("noPeople") : unconfirmed && format.text("namesNotFound", { names: unconfirmed }) })] }));
}
