import { filesOf } from "@chatnode/client";
import { useChat, useConnection, usePerson, useTimeline } from "@chatnode/client/react/hooks";
import { launchImageLibraryAsync } from "expo-image-picker";
import { useEffect, useState } from "react";
import { AppState, BackHandler, FlatList, Image, Text, View } from "react-native";
import { Button, Field, Notice, partnerOf, styles, useTitle } from "./parts.js";

/** @typedef {import("@chatnode/client").TimelineMessage} Sent */
/** @typedef {import("@chatnode/client").Outgoing} Outgoing */

/** @param {{ conv: string, onBack(): void }} props */
export function Conversation({ conv, onBack }) {
  const chat = useChat();
  const online = useConnection().phase === "online";
  const { messages, pending, typing, info, error, loadOlder } = useTimeline(conv);
  const newest = messages.at(-1)?.seq;
  const isNew = error?.code === "not_found" && !!partnerOf(conv, chat.user); // the first message creates a direct conversation
  useEffect(() => {
    if (newest && online && AppState.currentState !== "background") chat.mark({ conv, read: newest });
  }, [chat, conv, newest, online]);
  useEffect(() => {
    const subscription = BackHandler.addEventListener("hardwareBackPress", () => {
      onBack();
      return true;
    });
    return () => subscription.remove();
  }, [onBack]);
  return (
    <>
      <View style={[styles.bar, styles.divided]}>
        <Button label="Back" onPress={onBack} />
        <Text role="heading" numberOfLines={1} style={[styles.name, styles.grow]}>{useTitle(conv, info?.title)}</Text>
      </View>
      <Notice text={isNew ? "" : error?.message} />
      <FlatList
        inverted
        data={[...messages, ...pending].reverse()}
        keyExtractor={(message) => ("seq" in message ? String(message.seq) : message.id)}
        renderItem={({ item }) => ("seq" in item ? <Message conv={conv} message={item} /> : <Unsent message={item} />)}
        onEndReached={() => loadOlder().catch(() => {})} // scrolling tries again
      />
      {typing.length > 0 && <Notice text="Typing…" />}
      <Composer conv={conv} />
    </>
  );
}

/** @param {{ conv: string, message: Sent }} props */
function Message({ conv, message: { sender, text, deleted, attachments } }) {
  const own = sender === useChat().user;
  const { name } = usePerson(sender);
  return (
    <View style={[styles.bubble, own && styles.own]}>
      {!own && <Text style={styles.muted}>{name}</Text>}
      {attachments.map((attachment, i) => <Attachment key={attachment.file ?? i} conv={conv} attachment={attachment} />)}
      {deleted ? <Text style={styles.muted}>Message deleted</Text> : !!text && <Text style={styles.text}>{text}</Text>}
    </View>
  );
}

/** @param {{ conv: string, attachment: import("@chatnode/client").Attachment }} props */
function Attachment({ conv, attachment: { file, name, type } }) {
  const chat = useChat();
  const online = useConnection().phase === "online";
  const [uri, setURI] = useState("");
  useEffect(() => {
    if (online && !uri && file && type?.startsWith("image/")) filesOf(chat).link(conv, { file }).then(setURI, () => {}); // the name is shown instead
  }, [chat, conv, file, type, online, uri]);
  return uri ? <Image accessibilityLabel={name} source={{ uri }} style={styles.photo} /> : <Text style={styles.muted}>{name}</Text>;
}

/** @param {{ message: Outgoing }} props */
function Unsent({ message: { id, text, files = [], state, error } }) {
  const chat = useChat();
  return (
    <View style={[styles.bubble, styles.own]}>
      {files.map((file) => "uri" in file && <Image key={file.uri} accessibilityLabel="Unsent photo" source={{ uri: file.uri }} style={styles.photo} />)}
      {!!text && <Text style={styles.text}>{text}</Text>}
      <Text style={styles.muted}>{state === "failed" ? `Not sent: ${error?.message}` : "Sending…"}</Text>
      {state === "failed" && (
        <View style={styles.bar}>
          <Button label="Retry" onPress={() => chat.retry(id)} />
          <Button label="Discard" onPress={() => chat.discard(id)} />
        </View>
      )}
    </View>
  );
}

/** @param {{ conv: string }} props */
function Composer({ conv }) {
  const chat = useChat();
  const [text, setText] = useState("");
  const [error, setError] = useState("");
  const to = partnerOf(conv, chat.user);
  const send = (/** @type {Pick<Outgoing, "text" | "files">} */ content) => {
    setError("");
    chat.send({ ...(to ? { to } : { conv }), ...content }).catch((cause) => {
      // A message that has reached the outbox shows its own error.
      if (cause.code !== "canceled" && !chat.outbox().some((unsent) => unsent.error === cause)) setError(cause.message);
    });
  };
  const type = (/** @type {string} */ value) => {
    setText(value);
    chat.typing(conv);
  };
  const sendText = () => {
    send({ text: text.trim() });
    setText("");
  };
  const sendPhoto = async () => {
    const photo = (await launchImageLibraryAsync({ quality: 0.8 })).assets?.[0];
    if (photo) send({ text: "", files: [{ uri: photo.uri, name: photo.fileName ?? undefined, type: photo.mimeType }] });
  };
  return (
    <>
      <Notice text={error} />
      <View style={styles.bar}>
        <Button label="Photo" onPress={() => sendPhoto().catch(({ message }) => setError(message))} />
        <Field label="Message" value={text} onChangeText={type} autoCapitalize="sentences" autoCorrect style={styles.grow} />
        <Button label="Send" disabled={!text.trim()} onPress={sendText} />
      </View>
    </>
  );
}
