import { directID } from "@chatnode/client";
import { useChat, useInbox } from "@chatnode/client/react/hooks";
import { useState } from "react";
import { FlatList, Pressable, Text, View } from "react-native";
import { Button, Field, Notice, styles, useTitle } from "./parts.js";

/** @param {{ onOpen(conv: string): void, onSignOut(): void }} props */
export function Inbox({ onOpen, onSignOut }) {
  const chat = useChat();
  const { rows, status, error } = useInbox();
  const [user, setUser] = useState("");
  return (
    <>
      <View style={styles.bar}>
        <Text role="heading" style={[styles.title, styles.grow]}>Chats</Text>
        <Button label="Sign out" onPress={onSignOut} />
      </View>
      <Notice text={error?.message} />
      <FlatList
        data={rows.filter((row) => !row.private)} // React Native lacks the WebCrypto that encrypted conversations need
        keyExtractor={({ conv }) => conv}
        renderItem={({ item }) => <Row row={item} onPress={() => onOpen(item.conv)} />}
        ListEmptyComponent={<Notice text={status === "live" ? "No conversations yet" : ""} />}
      />
      <View style={styles.bar}>
        <Field label="User name" value={user} onChangeText={setUser} style={styles.grow} />
        <Button label="New chat" disabled={!user.trim()} onPress={() => onOpen(directID(chat.user, user.trim()))} />
      </View>
    </>
  );
}

/** @param {{ row: import("@chatnode/client").FeedRow, onPress(): void }} props */
function Row({ row: { conv, title, last, unread }, onPress }) {
  const name = useTitle(conv, title);
  const preview = last?.text || (last?.attachments ? "Attachment" : "");
  return (
    <Pressable role="button" accessibilityLabel={`${name}, ${unread} unread, ${preview}`} onPress={onPress} style={[styles.bar, styles.divided]}>
      <View style={styles.grow}>
        <Text numberOfLines={1} style={styles.name}>{name}</Text>
        <Text numberOfLines={1} style={styles.muted}>{preview}</Text>
      </View>
      {unread > 0 && <Text style={styles.badge}>{unread}</Text>}
    </Pressable>
  );
}
