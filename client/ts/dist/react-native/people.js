import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
// Lists of users.
import { useState } from "react";
import { ScrollView, View } from "react-native";
import { useFormat } from "../react/settings.js";
import { useUserLabel } from "../react/use-guests.js";
import { usePeopleSearch } from "../react/use-search.js";
import { ConfiguredAvatar } from "./avatar.js";
import { Field, IconButton, Label, layout, Notice, Touchable } from "./controls.js";
function GuestLabel({ user }) {
    const label = useUserLabel(user);
    return label ? _jsx(Label, { size: "small", color: "muted", children: label }) : null;
}
export function PersonRow({ user, name, detail, onPress, children }) {
    const content = (_jsxs(_Fragment, { children: [!!user && _jsx(ConfiguredAvatar, { user: user }), _jsx(Label, { numberOfLines: 1, style: layout.fill, children: name }), !!user && _jsx(GuestLabel, { user: user }), !!detail && _jsx(Label, { size: "small", color: "muted", numberOfLines: 1, style: { maxWidth: "50%" }, children: detail }), children] }));
    if (!onPress)
        return _jsx(View, { style: [layout.item, { paddingVertical: 2 }], children: content });
    return _jsx(Touchable, { "aria-label": detail ? `${name} ${detail}` : name, style: layout.item, onPress: onPress, children: content });
}
/** Lets the user find and choose people. */
export function PeoplePicker({ picked, max = Infinity, without = [], onChange }) {
    const format = useFormat();
    const [text, setText] = useState("");
    const { people, waiting } = usePeopleSearch(text, [...without, ...picked.map(({ user }) => user)]);
    const pick = (person) => {
        onChange([...picked.slice(0, max - 1), person]);
        setText("");
    };
    return (_jsxs(_Fragment, { children: [_jsx(Field, { label: format.text("nameOrUsername"), value: text, autoFocus: true, autoCapitalize: "none", autoCorrect: false, onChangeText: setText }), _jsxs(ScrollView, { keyboardShouldPersistTaps: "handled", style: layout.fill, children: [!text && picked.map(({ user, name, handle }) => (_jsx(PersonRow, { user: user, name: name, detail: handle, children: _jsx(IconButton, { icon: "close", label: format.text("removeUser", { name }), onPress: () => onChange(picked.filter((one) => one.user !== user)) }) }, user))), _jsx(Notice, { text: people.length ? format.text("peopleSuggestions") : !!text.trim() && format.text(waiting ? "searching" : "noPeople") }), people.map((person) => _jsx(PersonRow, { user: person.user, name: person.name, detail: person.handle, onPress: () => pick(person) }, person.user))] })] }));
}
