import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { useState } from "react";
import { Keyboard, Pressable, StyleSheet, View } from "react-native";
import { kindOf } from "../media/kinds.js";
import { attachmentsOf } from "../media/uploads.js";
import { structureOf, threadOf } from "../message.js";
import { webhookOf } from "../messages/author.js";
import { useAuthor } from "../react/names.js";
import { useChat, usePerson } from "../react/provider.js";
import { useFeature, useFormat } from "../react/settings.js";
import { useDelayed } from "../react/use-connection-status.js";
import { useMessageActions } from "../react/use-message.js";
import { Attachment } from "./attachment.js";
import { ConfiguredAvatar } from "./avatar.js";
import { useComponents } from "./config.js";
import { Label, layout, TextButton, Touchable } from "./controls.js";
import { MessageButtons, PollOptions } from "./message-controls.js";
import { MessageMenu } from "./message-menu.js";
import { LinkCard, Quote } from "./message-parts.js";
import { LongPressContext, MessageText } from "./message-text.js";
import { PhotoViewer } from "./photo-viewer.js";
import { Reactions } from "./reactions.js";
import { useColors } from "./theme.js";
/** One message, with its attachments, reactions and delivery state. A long press opens its menu. */
export function Message(props) {
    const { conv, message, root, continued, onOpenThread } = props;
    const { MessageText: Text = MessageText, Attachment: File = Attachment, Quote: Quoted = Quote, LinkCard: Card = LinkCard } = useComponents();
    const { Reactions: Counts = Reactions, MessageMenu: Menu = MessageMenu, PhotoViewer: Viewer = PhotoViewer } = useComponents();
    const { MessageButtons: Buttons = MessageButtons, PollOptions: Options = PollOptions } = useComponents();
    const [chat, format, colors, actions] = [useChat(), useFormat(), useColors(), useMessageActions(conv, message, root)];
    const [avatars, quotes, cards, views] = [useFeature("avatars"), useFeature("quotes"), useFeature("linkPreviews"), useFeature("photoViewer")];
    const [overlay, setOverlay] = useState(); // or the index of a photo
    const [error, setError] = useState();
    const stored = "seq" in message ? message : undefined;
    const sender = stored?.sender ?? chat.user;
    const [own, name, webhook] = [sender === chat.user, useAuthor(sender), webhookOf(stored?.entry)];
    const { bot } = usePerson(sender);
    const files = attachmentsOf(chat, message);
    const photos = files.filter(({ attachment }) => views && kindOf(attachment) === "photo");
    const attempt = (action) => void action.then(() => setError(undefined), setError);
    const open = (next) => () => {
        Keyboard.dismiss();
        setOverlay(next);
    };
    const close = () => setOverlay(undefined);
    const openMenu = useFeature("messageMenu") && actions.offered.length ? open("menu") : undefined;
    const openThread = useFeature("threads") && stored && onOpenThread ? () => onOpenThread((stored.entry && threadOf(stored.entry)) || stored.seq) : undefined;
    return (_jsxs(View, { testID: "chatnode-message", style: [styles.message, own && styles.own, !continued && styles.first], children: [avatars && !own && _jsx(View, { style: styles.avatar, children: !continued && _jsx(ConfiguredAvatar, { user: sender, name: webhook?.name }) }), _jsxs(Pressable, { accessible: false, tabIndex: -1, onPress: () => Keyboard.dismiss(), onLongPress: openMenu, 
                // In a browser, lifting the finger would click the menu item that has appeared under it.
                onTouchEnd: (event) => overlay === "menu" && event.cancelable && event.preventDefault(), style: [styles.bubble, { backgroundColor: own ? colors.ownBubble : colors.bubble }], children: [_jsxs(LongPressContext.Provider, { value: openMenu, children: [!own && !continued && _jsx(Label, { size: "small", bold: true, children: webhook || bot ? `${format.text("bot")} · ${webhook?.name ?? name}` : name }), quotes && !!message.target && message.target !== root && !stored?.deleted && _jsx(Quoted, { conv: conv, seq: message.target, root: root }), files.map((file, i) => _jsx(File, { conv: conv, ...file, onOpen: photos.includes(file) ? open(photos.indexOf(file)) : undefined }, i)), stored?.deleted && _jsx(Label, { color: "muted", style: styles.deleted, children: format.text("deleted") }), !!message.text && _jsx(Text, { conv: conv, message: stored?.poll ? { ...stored, text: stored.poll.question } : message }), stored?.poll && _jsx(Options, { conv: conv, message: stored }), stored?.buttons && _jsx(Buttons, { conv: conv, message: stored }), cards && stored?.preview && _jsx(Card, { preview: stored.preview })] }), actions.reactions.length > 0 && _jsx(Counts, { conv: conv, reactions: actions.reactions, onToggle: (emoji) => attempt(actions.toggleReaction(emoji)) }), error && _jsx(Label, { role: "alert", size: "small", color: "danger", children: format.error(error) }), _jsxs(Footer, { ...props, children: [!!stored?.replies && openThread && _jsx(TextButton, { label: format.text("replies", { count: stored.replies }), onPress: openThread }), openMenu && (_jsx(Touchable, { "aria-label": format.text("messageActions"), hitSlop: 12, style: styles.more, onPress: openMenu, onLongPress: openMenu, children: _jsx(Label, { size: "small", color: "muted", bold: true, children: "\u00B7\u00B7\u00B7" }) }))] })] }), overlay === "menu" && stored && openMenu && _jsx(Menu, { conv, actions, attempt, openThread, message: stored, onClose: close }), typeof overlay === "number" && photos[overlay] && _jsx(Viewer, { conv: conv, photos: photos, start: overlay, onClose: close })] }));
}
/** The time and the state of a message. */
function Footer({ message, readBy, delivered, oneToOne, children }) {
    const [chat, format] = [useChat(), useFormat()];
    const [stored, unsent] = "seq" in message ? [message, undefined] : [undefined, message];
    const [failed, waiting] = [unsent?.state === "failed", unsent?.state === "waiting"];
    const uploading = waiting && !!unsent?.files && !unsent.uploaded;
    const delayed = useDelayed(unsent);
    const [tooLate, setTooLate] = useState(false);
    const progress = readBy ? (oneToOne ? "read" : "readBy") : delivered ? "delivered" : "sent";
    const delivery = uploading ? "uploading" : waiting ? "sending" : progress;
    const notes = [
        format.time(message.time),
        stored?.entry && structureOf(stored.entry).forward && format.text("forwarded"),
        stored?.edited && format.text("edited"),
        stored?.more && format.text(stored.interrupted ? "interrupted" : "streaming"),
        !failed && (!stored || stored.sender === chat.user) && format.text(delivery, { count: readBy }),
    ];
    return (_jsxs(_Fragment, { children: [failed && _jsx(Label, { role: "alert", size: "small", color: "danger", children: format.text("notSent", { reason: format.error(unsent?.error) }) }), delayed && unsent?.volatile && _jsx(Label, { role: "alert", size: "small", color: "danger", children: format.text("volatileWarning") }), unsent && tooLate && _jsx(Label, { role: "alert", size: "small", color: "danger", children: format.text("maybeSent") }), _jsxs(View, { style: [layout.wrap, styles.footer], children: [_jsx(Label, { size: "small", color: "muted", children: notes.filter(Boolean).join(" · ") }), failed && _jsx(TextButton, { label: format.text("retry"), onPress: () => chat.retry(unsent.id) }), (failed || delayed) && _jsx(TextButton, { label: format.text("discard"), onPress: () => setTooLate(!chat.discard(unsent.id)) }), children] })] }));
}
const styles = /* @__PURE__ */ StyleSheet.create({
    message: { flexDirection: "row", paddingHorizontal: 12, paddingVertical: 1 },
    own: { justifyContent: "flex-end" },
    first: { paddingTop: 7 },
    avatar: { width: 40 },
    bubble: { flexShrink: 1, maxWidth: "84%", gap: 4, paddingHorizontal: 12, paddingTop: 8, paddingBottom: 6, borderRadius: 16, outlineWidth: 0 },
    deleted: { fontStyle: "italic" },
    footer: { columnGap: 16 },
    more: { marginStart: "auto" },
});
