import { jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { Platform, StyleSheet, View } from "react-native";
import { useFormat } from "../react/settings.js";
import { useInboxItem } from "../react/use-conversations.js";
import { ConfiguredAvatar } from "./avatar.js";
import { Label, layout, Touchable } from "./controls.js";
import { useColors } from "./theme.js";
/** One row of the conversation list. */
export function ConversationItem({ row, onSelect }) {
    const { conv } = row;
    const [format, { title, partner, label, text, draft, time, muted }] = [useFormat(), useInboxItem(row)];
    const badges = badgesOf(row, format);
    const preview = `${label} ${text}`.trim();
    const spoken = [title, ...badges.map(({ name }) => name), muted && format.text("muted"), preview, time].filter(Boolean).join(", ");
    return (_jsxs(Touchable, { "aria-label": Platform.OS === "web" ? undefined : spoken, style: layout.item, onPress: () => onSelect(conv), children: [_jsx(ConfiguredAvatar, { user: partner, conv: conv, name: title, avatar: row.avatar, size: 48 }), _jsxs(View, { style: layout.fill, children: [_jsxs(View, { style: layout.row, children: [_jsx(Label, { bold: true, numberOfLines: 1, style: layout.fill, children: title }), _jsx(Label, { size: "small", color: "muted", children: muted ? `${format.text("muted")} · ${time}` : time })] }), _jsxs(View, { style: layout.row, children: [_jsx(Label, { color: draft ? "danger" : "muted", numberOfLines: 1, style: layout.fill, children: preview }), _jsx(Badges, { badges: badges, muted: muted })] })] })] }));
}
/** The row that leads to the archived conversations, with what is unread in them. */
export function ArchiveItem({ unread, onPress }) {
    const format = useFormat();
    const [label, badges] = [format.text("archived"), badgesOf(unread, format)];
    const spoken = [label, ...badges.map(({ name }) => name)].join(", ");
    return (_jsxs(Touchable, { "aria-label": Platform.OS === "web" ? undefined : spoken, style: layout.item, onPress: onPress, children: [_jsx(Label, { color: "accent", style: layout.fill, children: label }), _jsx(Badges, { badges: badges })] }));
}
function badgesOf({ unread = 0, mentioned, threads, marked_unread }, format) {
    return [
        unread > 0 && mentioned && { sign: "@", name: format.text("mentioned") },
        !!threads && { sign: "↳", name: format.text("newThreadReplies") },
        unread > 0 && { sign: format.number(unread), name: format.text("unread", { count: unread }) },
        !unread && marked_unread && { sign: "", name: format.text("markedUnread") },
    ].filter((badge) => !!badge);
}
function Badges({ badges, muted }) {
    const colors = useColors();
    return badges.map(({ sign, name }) => (_jsx(View, { role: "img", "aria-label": name, style: [layout.center, styles.badge, { backgroundColor: muted ? colors.muted : colors.accent }], children: _jsx(Label, { size: "small", color: "onAccent", bold: true, children: sign }) }, sign)));
}
const styles = /* @__PURE__ */ StyleSheet.create({ badge: { minWidth: 22, minHeight: 22, paddingHorizontal: 5, borderRadius: 11 } });
