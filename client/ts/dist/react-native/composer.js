import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { useEffect, useRef, useState } from "react";
import { Platform, ScrollView, StyleSheet, TextInput, View } from "react-native";
import { kindOf } from "../media/kinds.js";
import { plainLine } from "../messages/blocks.js";
import { editTitle, hintText, limitText, slowModeText } from "../react/composer-labels.js";
import { useName } from "../react/names.js";
import { useChat, useConnection, useSignOut } from "../react/provider.js";
import { useFormat } from "../react/settings.js";
import { useBlocking } from "../react/use-blocking.js";
import { useComposer } from "../react/use-composer.js";
import { useRequest } from "../react/use-request.js";
import { useThread } from "../react/use-timeline.js";
import { useTray } from "../react/use-tray.js";
import { Photo } from "./attachment.js";
import { useComponents } from "./config.js";
import { IconButton, Label, layout, Notice, TextButton } from "./controls.js";
import { useDevice } from "./device.js";
import { NewPoll } from "./message-controls.js";
import { PersonRow } from "./people.js";
import { useColors, useDirection } from "./theme.js";
const pickers = [
    { source: "pickPhotos", icon: "add", name: "attach" },
    { source: "takePhoto", icon: "camera", name: "camera" },
    { source: "pickFiles", icon: "file", name: "attachFile" },
];
/** The field for a new message or an edit, with mention suggestions and photos. Its draft survives a restart. */
export function Composer({ conv, root = 0 }) {
    const [format, colors, direction, device, picking] = [useFormat(), useColors(), useDirection(), useDevice(), useRequest()];
    const [composer, { tray, uploads, enabled }, timeline] = [useComposer(conv, root), useTray(conv, root), useThread(conv, root)];
    const { text, editing, quote, suggestions, charactersLeft, slowMs } = composer;
    const { NewPoll: PollForm = NewPoll } = useComponents();
    const [asking, setAsking] = useState(false);
    const field = useRef(null);
    const target = (editing ?? quote)?.seq;
    useEffect(() => {
        const timer = target && setTimeout(() => field.current?.focus()); // after the menu has closed and returned the focus
        return () => clearTimeout(timer);
    }, [target]);
    if (useSignOut().signedOut)
        return _jsx(_Fragment, {});
    if (!composer.canPost)
        return _jsx(_Fragment, { children: !!timeline.info && !timeline.error && _jsx(ReadOnly, { conv: conv }) });
    const label = format.text(root ? "writeReply" : "write");
    const error = composer.error ?? picking.error;
    const attach = (pick) => picking.run(async () => tray.add(await pick()));
    const offered = enabled && !editing ? pickers.filter(({ source }) => device[source]).slice(0, text ? 1 : undefined) : []; // a text needs the room
    const onChangeText = (next) => composer.setText(next, caretAfter(text, next));
    return (_jsxs(View, { style: [styles.composer, { borderColor: colors.border }], children: [_jsxs(ScrollView, { keyboardShouldPersistTaps: "always", style: styles.extras, children: [suggestions.map((one) => _jsx(PersonRow, { user: one.user, name: one.name, detail: one.handle, onPress: () => composer.pick(one) }, one.key)), _jsx(Context, { ...composer }), !editing && uploads.map((upload) => _jsx(Upload, { upload: upload }, upload.key))] }), _jsx(Notice, { text: composer.guests && format.text("hasGuests") }), composer.hints.map((hint, i) => _jsx(Notice, { text: hintText(format, hint) }, i)), charactersLeft !== undefined && _jsx(Notice, { error: charactersLeft < 0, text: limitText(format, charactersLeft) }), _jsx(Notice, { error: true, text: error && format.error(error) }), _jsxs(View, { style: styles.row, children: [offered.map(({ source, icon, name }) => (_jsx(IconButton, { icon: icon, label: format.text(name), disabled: picking.busy, onPress: () => attach(device[source]) }, source))), composer.canPoll && !editing && !text && _jsx(IconButton, { icon: "poll", label: format.text("newPoll"), onPress: () => setAsking(true) }), asking && _jsx(PollForm, { conv: conv, root: root, onClose: () => setAsking(false) }), _jsx(TextInput, { ref: field, multiline: true, value: text, "aria-label": label, placeholder: slowMs ? slowModeText(format, slowMs) : label, placeholderTextColor: colors.muted, ...(Platform.OS === "web" && { rows: text.split("\n").length, dir: text ? "auto" : direction }), style: [layout.fill, styles.field, { color: colors.text, backgroundColor: colors.bubble }], onChangeText: onChangeText, onSelectionChange: ({ nativeEvent }) => composer.setCaret(nativeEvent.selection.end) }), _jsx(IconButton, { primary: true, icon: editing ? "check" : "send", label: format.text(editing ? "save" : "send"), disabled: !composer.canSend || picking.busy, onPress: composer.send })] })] }));
}
function ReadOnly({ conv }) {
    const format = useFormat();
    const { other, blocked } = useBlocking(conv);
    const name = useName(other);
    return _jsx(Notice, { text: blocked ? format.text("blockedUser", { name }) : format.text("readOnly") });
}
/** Estimates the caret as the end of the word that has changed, because phones report it separately from the text, and in either order. */
function caretAfter(a, b) {
    let [prefix, suffix] = [0, 0];
    const shorter = Math.min(a.length, b.length);
    while (prefix < shorter && a[prefix] === b[prefix])
        prefix++;
    while (prefix + suffix < shorter && a.at(-1 - suffix) === b.at(-1 - suffix))
        suffix++;
    return b.length - b.slice(b.length - suffix).replace(/^\S+/, "").length;
}
/** What belongs to the next message besides its text and files. */
function Context({ editing, quote, cancel, conflict, resolve, preview, declinePreview }) {
    const [chat, format, online, name] = [useChat(), useFormat(), useConnection().phase === "online", useName(quote?.sender ?? "")];
    const { text = "", content_type } = (editing ?? quote)?.message ?? {};
    const title = editing ? editTitle(format, editing, online) : quote && format.text(quote.sender === chat.user ? "replyToSelf" : "replyTo", { name });
    return (_jsxs(_Fragment, { children: [conflict !== undefined && (_jsx(Strip, { title: format.text("otherDraft"), text: conflict, close: format.text("discard"), onClose: () => resolve(false), children: _jsx(TextButton, { label: format.text("addOtherDraft"), onPress: () => resolve(true) }) })), !!title && _jsx(Strip, { title: title, text: plainLine(text, content_type), close: format.text("cancel"), onClose: cancel }), preview && (_jsx(Strip, { title: preview.title ?? format.text("loadingPreview"), text: preview.url, close: format.text("declinePreview"), onClose: declinePreview }))] }));
}
function Upload({ upload }) {
    const format = useFormat();
    const { conv, attachment, source, state, error } = upload;
    const { name } = attachment;
    const text = error ? format.error(error) : state === "done" ? "" : format.text(state === "waiting" ? "connecting" : "uploading");
    const picture = kindOf(attachment) === "photo" && _jsx(View, { style: styles.thumbnail, children: _jsx(Photo, { conv: conv, attachment: attachment, source: source }) });
    return (_jsx(Strip, { picture: picture, title: name, text: text, whole: true, close: format.text("removeFile", { name }), onClose: () => upload.remove(), children: state === "failed" && _jsx(TextButton, { label: format.text("retry"), onPress: () => upload.start() }) }));
}
function Strip({ picture, title, text, whole, close, onClose, children }) {
    return (_jsxs(View, { style: [layout.row, styles.strip], children: [picture, _jsxs(View, { style: layout.fill, children: [_jsx(Label, { size: "small", bold: true, numberOfLines: 2, children: title }), !!text && _jsx(Label, { size: "small", color: "muted", numberOfLines: whole ? undefined : 2, children: text })] }), children, _jsx(IconButton, { icon: "close", label: close, onPress: onClose })] }));
}
const styles = /* @__PURE__ */ StyleSheet.create({
    composer: { flexShrink: 1, borderTopWidth: StyleSheet.hairlineWidth },
    extras: { flexGrow: 0, maxHeight: 180 },
    row: { flexDirection: "row", alignItems: "flex-end", gap: 6, padding: 8 },
    field: { minHeight: 44, maxHeight: 132, paddingHorizontal: 16, paddingTop: 12, paddingBottom: 12, borderRadius: 22, fontSize: 16 },
    strip: { paddingStart: 16, paddingEnd: 8, paddingTop: 6 },
    thumbnail: { width: 44, height: 44, borderRadius: 8, overflow: "hidden" },
});
