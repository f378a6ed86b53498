import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { useState } from "react";
import { ScrollView, StyleSheet, View } from "react-native";
import { pollOptionLengthMax, totalVotes } from "../messages/controls.js";
import { useFormat } from "../react/settings.js";
import { useControls, usePollForm } from "../react/use-controls.js";
import { Confirmation } from "./confirmation.js";
import { Field, Label, layout, Notice, SubmitButton, TextButton, toggled, Touchable } from "./controls.js";
import { Icon } from "./icon.js";
import { Sheet } from "./screen.js";
import { useColors } from "./theme.js";
/** The buttons of a message, if the user may reply to it. */
export function MessageButtons({ conv, message }) {
    const format = useFormat();
    const colors = useColors();
    const { click, clicked, sending } = useControls(conv, message);
    if (!click)
        return null;
    return (_jsxs(_Fragment, { children: [_jsx(View, { style: layout.wrap, children: message.buttons?.map((button) => {
                    const primary = button.style === "primary";
                    const color = primary ? "onAccent" : button.style === "danger" ? "danger" : "text";
                    const style = [layout.row, styles.choice, { backgroundColor: primary ? colors.accent : colors.background, borderColor: colors.border }];
                    return (_jsxs(Touchable, { "aria-label": button.label, style: style, onPress: () => click(button), children: [button.value === clicked && _jsx(Icon, { icon: "check", color: colors[color] }), _jsx(Label, { bold: true, color: color, style: styles.shrinks, children: button.label })] }, button.value));
                }) }), _jsx(Label, { size: "small", color: "muted", children: format.text(sending ? "sending" : "choiceIsPublic") })] }));
}
/** The options of a poll, with their votes. */
export function PollOptions({ conv, message }) {
    const format = useFormat();
    const colors = useColors();
    const { poll, vote, close, error } = useControls(conv, message);
    const [closing, setClosing] = useState(); // kept, because the poll may be closed before the response arrives
    const done = () => setClosing(undefined);
    if (!poll)
        return null;
    const total = totalVotes(poll);
    const state = format.text(poll.closed ? "pollClosed" : poll.multiple ? "pollChooseAny" : "pollChooseOne");
    return (_jsxs(_Fragment, { children: [poll.options.map((option) => (_jsxs(Touchable, { "aria-label": `${option.text}, ${format.text("pollVotes", { count: option.votes })}`, ...toggled(option.own), "aria-disabled": !vote, style: [layout.row, styles.choice, { backgroundColor: colors.background, borderColor: colors.border }], onPress: () => vote?.(option), children: [_jsx(Mark, { on: option.own, square: poll.multiple }), _jsx(Label, { style: layout.fill, children: option.text }), _jsx(Label, { bold: true, children: format.number(option.votes) }), _jsx(View, { style: [styles.bar, { width: `${(100 * option.votes) / (total || 1)}%`, backgroundColor: colors.accent }] })] }, option.reaction))), _jsx(Label, { size: "small", color: "muted", children: [state, format.text("pollVotes", { count: total }), format.text("pollNotAnonymous")].join(" · ") }), close && _jsx(TextButton, { label: format.text("closePoll"), onPress: () => setClosing(() => close) }), error && _jsx(Label, { role: "alert", size: "small", color: "danger", children: format.error(error) }), closing && (_jsx(Sheet, { title: format.text("closePoll"), onClose: done, children: _jsx(Confirmation, { text: format.text("closePollWarning"), action: format.text("closePoll"), request: closing, onDone: done }) }))] }));
}
/** A sheet that creates a poll. */
export function NewPoll({ conv, root, onClose }) {
    const format = useFormat();
    const { question, setQuestion, options, setOption, multiple, setMultiple, send } = usePollForm(conv, root);
    const submit = () => {
        send?.();
        onClose();
    };
    return (_jsxs(Sheet, { title: format.text("newPoll"), onClose: onClose, children: [_jsxs(ScrollView, { keyboardShouldPersistTaps: "handled", children: [_jsx(Field, { label: format.text("pollQuestion"), value: question, onChangeText: setQuestion }), options.map((text, i) => (_jsx(Field, { label: format.text("pollOption", { number: i + 1 }), value: text, maxLength: pollOptionLengthMax, onChangeText: (next) => setOption(i, next) }, i))), _jsxs(Touchable, { "aria-label": format.text("pollMultiple"), ...toggled(multiple), style: layout.item, onPress: () => setMultiple(!multiple), children: [_jsx(Mark, { on: multiple, square: true }), _jsx(Label, { style: layout.fill, children: format.text("pollMultiple") })] }), _jsx(Notice, { text: format.text("pollNotAnonymous") })] }), _jsx(SubmitButton, { label: format.text("send"), disabled: !send, onPress: submit })] }));
}
function Mark({ on, square }) {
    const { accent, muted } = useColors();
    return _jsx(View, { style: { width: 18, height: 18, borderRadius: square ? 4 : 9, borderWidth: on ? 6 : 1, borderColor: on ? accent : muted } });
}
const styles = /* @__PURE__ */ StyleSheet.create({
    choice: { minHeight: 44, maxWidth: "100%", paddingHorizontal: 12, paddingVertical: 6, borderWidth: 1, borderRadius: 10, overflow: "hidden" },
    shrinks: { flexShrink: 1 },
    bar: { position: "absolute", start: 0, bottom: 0, height: 3 },
});
