import { useEffect, useRef, useState, type ComponentRef, type ReactElement, type ReactNode } from "react";
import { Platform, ScrollView, StyleSheet, TextInput, View } from "react-native";
import type { FileSource } from "../blob.js";
import type { FileUpload } from "../media/file-upload.js";
import { kindOf } from "../media/kinds.js";
import { plainLine } from "../messages/blocks.js";
import { editTitle, hintText, limitText, slowModeText } from "../react/composer-labels.js";
import { useName } from "../react/names.js";
import { useChat, useConnection, useSignOut } from "../react/provider.js";
import { useFormat } from "../react/settings.js";
import { useBlocking } from "../react/use-blocking.js";
import { useComposer, type ComposerView } from "../react/use-composer.js";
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

/** The props of {@link Composer}. */
export interface ComposerProps {
  conv: string;
  /** Writes replies in the thread that starts at this message. */
  root?: number;
}

const pickers = [
  { source: "pickPhotos", icon: "add", name: "attach" },
  { source: "takePhoto", icon: "camera", name: "camera" },
  { source: "pickFiles", icon: "file", name: "attachFile" },
] as const;

/** The field for a new message or an edit, with mention suggestions and photos. Its draft survives a restart. */
export function Composer({ conv, root = 0 }: ComposerProps): ReactElement {
  const [format, colors, direction, device, picking] = [useFormat(), useColors(), useDirection(), useDevice(), useRequest()];
  const [composer, { tray, uploads, enabled }, timeline] = [useComposer(conv, root), useTray(conv, root), useThread(conv, root)];
  const { text, editing, quote, suggestions, charactersLeft, slowMs } = composer;
  const { NewPoll: PollForm = NewPoll } = useComponents();
  const [asking, setAsking] = useState(false);
  const field = useRef<ComponentRef<typeof TextInput>>(null);
  const target = (editing ?? quote)?.seq;
  useEffect(() => {
    const timer = target && setTimeout(() => field.current?.focus()); // after the menu has closed and returned the focus
    return () => clearTimeout(timer);
  }, [target]);
  if (useSignOut().signedOut) return <></>;
  if (!composer.canPost) return <>{!!timeline.info && !timeline.error && <ReadOnly conv={conv} />}</>;

  const label = format.text(root ? "writeReply" : "write");
  const error = composer.error ?? picking.error;
  const attach = (pick: () => Promise<FileSource[]>) => picking.run(async () => tray.add(await pick()));
  const offered = enabled && !editing ? pickers.filter(({ source }) => device[source]).slice(0, text ? 1 : undefined) : []; // a text needs the room
  const onChangeText = (next: string) => composer.setText(next, caretAfter(text, next));
  return (
    <View style={[styles.composer, { borderColor: colors.border }]}>
      <ScrollView keyboardShouldPersistTaps="always" style={styles.extras}>
        {suggestions.map((one) => <PersonRow key={one.key} user={one.user} name={one.name} detail={one.handle} onPress={() => composer.pick(one)} />)}
        <Context {...composer} />
        {!editing && uploads.map((upload) => <Upload key={upload.key} upload={upload} />)}
      </ScrollView>
      <Notice text={composer.guests && format.text("hasGuests")} />
      {composer.hints.map((hint, i) => <Notice key={i} text={hintText(format, hint)} />)}
      {charactersLeft !== undefined && <Notice error={charactersLeft < 0} text={limitText(format, charactersLeft)} />}
      <Notice error text={error && format.error(error)} />
      <View style={styles.row}>
        {offered.map(({ source, icon, name }) => (
          <IconButton key={source} icon={icon} label={format.text(name)} disabled={picking.busy} onPress={() => attach(device[source]!)} />
        ))}
        {composer.canPoll && !editing && !text && <IconButton icon="poll" label={format.text("newPoll")} onPress={() => setAsking(true)} />}
        {asking && <PollForm conv={conv} root={root} onClose={() => setAsking(false)} />}
        <TextInput
          ref={field} multiline value={text} aria-label={label} placeholder={slowMs ? slowModeText(format, slowMs) : label} placeholderTextColor={colors.muted}
          {...(Platform.OS === "web" && { rows: text.split("\n").length, dir: text ? "auto" : direction })}
          style={[layout.fill, styles.field, { color: colors.text, backgroundColor: colors.bubble }]}
          onChangeText={onChangeText} onSelectionChange={({ nativeEvent }) => composer.setCaret(nativeEvent.selection.end)}
        />
        <IconButton
          primary icon={editing ? "check" : "send"} label={format.text(editing ? "save" : "send")}
          disabled={!composer.canSend || picking.busy} onPress={composer.send}
        />
      </View>
    </View>
  );
}

function ReadOnly({ conv }: { conv: string }): ReactElement {
  const format = useFormat();
  const { other, blocked } = useBlocking(conv);
  const name = useName(other);
  return <Notice text={blocked ? format.text("blockedUser", { name }) : format.text("readOnly")} />;
}

/** Estimates the caret as the end of the word that has changed, because phones report it separately from the text, and in either order. */
function caretAfter(a: string, b: string): number {
  let [prefix, suffix] = [0, 0];
  const shorter = Math.min(a.length, b.length);
  while (prefix < shorter && a[prefix] === b[prefix]) prefix++;
  while (prefix + suffix < shorter && a.at(-1 - suffix) === b.at(-1 - suffix)) suffix++;
  return b.length - b.slice(b.length - suffix).replace(/^\S+/, "").length;
}

/** What belongs to the next message besides its text and files. */
function Context({ editing, quote, cancel, conflict, resolve, preview, declinePreview }: ComposerView): ReactElement {
  const [chat, format, online, name] = [useChat(), useFormat(), useConnection().phase === "online", useName(quote?.sender ?? "")];
  const { text = "", content_type } = (editing ?? quote)?.message ?? {};
  const title = editing ? editTitle(format, editing, online) : quote && format.text(quote.sender === chat.user ? "replyToSelf" : "replyTo", { name });
  return (
    <>
      {conflict !== undefined && (
        <Strip title={format.text("otherDraft")} text={conflict} close={format.text("discard")} onClose={() => resolve(false)}>
          <TextButton label={format.text("addOtherDraft")} onPress={() => resolve(true)} />
        </Strip>
      )}
      {!!title && <Strip title={title} text={plainLine(text, content_type)} close={format.text("cancel")} onClose={cancel} />}
      {preview && (
        <Strip title={preview.title ?? format.text("loadingPreview")} text={preview.url} close={format.text("declinePreview")} onClose={declinePreview} />
      )}
    </>
  );
}

function Upload({ upload }: { upload: FileUpload }): ReactElement {
  const format = useFormat();
  const { conv, attachment, source, state, error } = upload;
  const { name } = attachment;
  const text = error ? format.error(error) : state === "done" ? "" : format.text(state === "waiting" ? "connecting" : "uploading");
  const picture = kindOf(attachment) === "photo" && <View style={styles.thumbnail}><Photo conv={conv} attachment={attachment} source={source} /></View>;
  return (
    <Strip picture={picture} title={name} text={text} whole close={format.text("removeFile", { name })} onClose={() => upload.remove()}>
      {state === "failed" && <TextButton label={format.text("retry")} onPress={() => upload.start()} />}
    </Strip>
  );
}

interface StripProps {
  picture?: ReactNode;
  title: string;
  text: string;
  /** Whether the text is never cut off. */
  whole?: boolean;
  /** The label of the button that removes it. */
  close: string;
  onClose(this: void): void;
  children?: ReactNode;
}

function Strip({ picture, title, text, whole, close, onClose, children }: StripProps): ReactElement {
  return (
    <View style={[layout.row, styles.strip]}>
      {picture}
      <View style={layout.fill}>
        <Label size="small" bold numberOfLines={2}>{title}</Label>
        {!!text && <Label size="small" color="muted" numberOfLines={whole ? undefined : 2}>{text}</Label>}
      </View>
      {children}
      <IconButton icon="close" label={close} onPress={onClose} />
    </View>
  );
}

const styles = /* @__PURE__ */ StyleSheet.create({
  composer: { flexShrink: 1, borderTopWidth: StyleSheet.hairlineWidth },
  extras: { flexGrow: 0, maxHeight: 180 },
  row: { flexDirection: "row", alignItems: "flex-end", gap: 6, padding: 8 },
  field: { minHeight: 44, maxHeight: 132, paddingHorizontal: 16, paddingTop: 12, paddingBottom: 12, borderRadius: 22, fontSize: 16 },
  strip: { paddingStart: 16, paddingEnd: 8, paddingTop: 6 },
  thumbnail: { width: 44, height: 44, borderRadius: 8, overflow: "hidden" },
});
