import { useState, type ReactElement, type ReactNode } from "react";
import { Keyboard, Pressable, StyleSheet, View } from "react-native";
import type { ChatError } from "../errors.js";
import { kindOf } from "../media/kinds.js";
import { attachmentsOf } from "../media/uploads.js";
import { structureOf, threadOf, type Outgoing } from "../message.js";
import { webhookOf } from "../messages/author.js";
import { useAuthor } from "../react/names.js";
import { useChat, usePerson } from "../react/provider.js";
import { useFeature, useFormat } from "../react/settings.js";
import { useDelayed } from "../react/use-connection-status.js";
import { useMessageActions } from "../react/use-message.js";
import type { TimelineMessage } from "../state/snapshot.js";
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

/** The props of {@link Message}. */
export interface MessageProps {
  conv: string;
  /** A stored message, which has a `seq`, or one from the outbox. The component stays mounted when one becomes the other. */
  message: TimelineMessage | Outgoing;
  /** For the user's own message, the number of other members who have read it. */
  readBy: number;
  /** Whether the user's own message has reached a device of every other member. */
  delivered?: boolean;
  /** Whether the conversation has exactly two members. */
  oneToOne: boolean;
  /** The first message of the thread in which this one is displayed. */
  root?: number;
  /** Whether the previous message has the same author, whose name and avatar are then omitted. */
  continued?: boolean;
  /** Opens the thread that starts at `root`. It is not set inside a thread. */
  onOpenThread?(this: void, root: number): void;
}

/** One message, with its attachments, reactions and delivery state. A long press opens its menu. */
export function Message(props: MessageProps): ReactElement {
  const { conv, message, root, continued, onOpenThread } = props;
  const { MessageText: Text = MessageText, Attachment: File = Attachment, Quote: Quoted = Quote, LinkCard: Card = LinkCard } = useComponents();
  const { Reactions: Counts = Reactions, MessageMenu: Menu = MessageMenu, PhotoViewer: Viewer = PhotoViewer } = useComponents();
  const { MessageButtons: Buttons = MessageButtons, PollOptions: Options = PollOptions } = useComponents();
  const [chat, format, colors, actions] = [useChat(), useFormat(), useColors(), useMessageActions(conv, message, root)];
  const [avatars, quotes, cards, views] = [useFeature("avatars"), useFeature("quotes"), useFeature("linkPreviews"), useFeature("photoViewer")];
  const [overlay, setOverlay] = useState<"menu" | number>(); // or the index of a photo
  const [error, setError] = useState<ChatError>();
  const stored = "seq" in message ? message : undefined;
  const sender = stored?.sender ?? chat.user;
  const [own, name, webhook] = [sender === chat.user, useAuthor(sender), webhookOf(stored?.entry)];
  const { bot } = usePerson(sender);
  const files = attachmentsOf(chat, message);
  const photos = files.filter(({ attachment }) => views && kindOf(attachment) === "photo");
  const attempt = (action: Promise<unknown>) => void action.then(() => setError(undefined), setError);
  const open = (next: typeof overlay) => () => {
    Keyboard.dismiss();
    setOverlay(next);
  };
  const close = () => setOverlay(undefined);
  const openMenu = useFeature("messageMenu") && actions.offered.length ? open("menu") : undefined;
  const openThread = useFeature("threads") && stored && onOpenThread ? () => onOpenThread((stored.entry && threadOf(stored.entry)) || stored.seq) : undefined;
  return (
    <View testID="chatnode-message" style={[styles.message, own && styles.own, !continued && styles.first]}>
      {avatars && !own && <View style={styles.avatar}>{!continued && <ConfiguredAvatar user={sender} name={webhook?.name} />}</View>}
      <Pressable
        accessible={false} tabIndex={-1} onPress={() => Keyboard.dismiss()} onLongPress={openMenu}
        // In a browser, lifting the finger would click the menu item that has appeared under it.
        onTouchEnd={(event) => overlay === "menu" && event.cancelable && event.preventDefault()}
        style={[styles.bubble, { backgroundColor: own ? colors.ownBubble : colors.bubble }]}
      >
        <LongPressContext.Provider value={openMenu}>
          {!own && !continued && <Label size="small" bold>{webhook || bot ? `${format.text("bot")} · ${webhook?.name ?? name}` : name}</Label>}
          {quotes && !!message.target && message.target !== root && !stored?.deleted && <Quoted conv={conv} seq={message.target} root={root} />}
          {files.map((file, i) => <File key={i} conv={conv} {...file} onOpen={photos.includes(file) ? open(photos.indexOf(file)) : undefined} />)}
          {stored?.deleted && <Label color="muted" style={styles.deleted}>{format.text("deleted")}</Label>}
          {!!message.text && <Text conv={conv} message={stored?.poll ? { ...stored, text: stored.poll.question } : message} />}
          {stored?.poll && <Options conv={conv} message={stored} />}
          {stored?.buttons && <Buttons conv={conv} message={stored} />}
          {cards && stored?.preview && <Card preview={stored.preview} />}
        </LongPressContext.Provider>
        {actions.reactions.length > 0 && <Counts conv={conv} reactions={actions.reactions} onToggle={(emoji) => attempt(actions.toggleReaction(emoji))} />}
        {error && <Label role="alert" size="small" color="danger">{format.error(error)}</Label>}
        <Footer {...props}>
          {!!stored?.replies && openThread && <TextButton label={format.text("replies", { count: stored.replies })} onPress={openThread} />}
          {openMenu && (
            <Touchable aria-label={format.text("messageActions")} hitSlop={12} style={styles.more} onPress={openMenu} onLongPress={openMenu}>
              <Label size="small" color="muted" bold>···</Label>
            </Touchable>
          )}
        </Footer>
      </Pressable>
      {overlay === "menu" && stored && openMenu && <Menu {...{ conv, actions, attempt, openThread }} message={stored} onClose={close} />}
      {typeof overlay === "number" && photos[overlay] && <Viewer conv={conv} photos={photos} start={overlay} onClose={close} />}
    </View>
  );
}

/** The time and the state of a message. */
function Footer({ message, readBy, delivered, oneToOne, children }: MessageProps & { children: ReactNode }): ReactElement {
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
  return (
    <>
      {failed && <Label role="alert" size="small" color="danger">{format.text("notSent", { reason: format.error(unsent?.error) })}</Label>}
      {delayed && unsent?.volatile && <Label role="alert" size="small" color="danger">{format.text("volatileWarning")}</Label>}
      {unsent && tooLate && <Label role="alert" size="small" color="danger">{format.text("maybeSent")}</Label>}
      <View style={[layout.wrap, styles.footer]}>
        <Label size="small" color="muted">{notes.filter(Boolean).join(" · ")}</Label>
        {failed && <TextButton label={format.text("retry")} onPress={() => chat.retry(unsent!.id)} />}
        {(failed || delayed) && <TextButton label={format.text("discard")} onPress={() => setTooLate(!chat.discard(unsent!.id))} />}
        {children}
      </View>
    </>
  );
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
