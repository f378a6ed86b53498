import { useChat, usePerson } from "@chatnode/client/react/hooks";
import { Pressable, StyleSheet, Text, TextInput } from "react-native";

/** Returns the other user of a direct conversation, or "" for any other conversation. */
export function partnerOf(/** @type {string} */ conv, /** @type {string} */ self) {
  const [kind, first, second] = conv.split("~");
  return kind === "d" && second ? (first === self ? second : first) : "";
}

/** @param {string} conv @param {string} [title] */
export function useTitle(conv, title) {
  return usePerson(partnerOf(conv, useChat().user)).name || title || conv;
}

/** @param {{ label: string, disabled?: boolean, onPress(): unknown }} props */
export function Button({ label, disabled, onPress }) {
  return (
    <Pressable role="button" accessibilityLabel={label} disabled={disabled} onPress={onPress} style={styles.button}>
      <Text style={[styles.action, disabled && styles.disabled]}>{label}</Text>
    </Pressable>
  );
}

/** @param {{ label: string } & import("react-native").TextInputProps} props */
export function Field({ label, style, ...props }) {
  const defaults = { accessibilityLabel: label, placeholder: label, placeholderTextColor: gray, autoCorrect: false };
  return <TextInput autoCapitalize="none" {...defaults} {...props} style={[styles.field, style]} />;
}

/** @param {{ text?: string }} props */
export function Notice({ text }) {
  return text ? <Text aria-live="polite" style={[styles.muted, styles.notice]}>{text}</Text> : null;
}

const [black, gray, blue, line] = ["#111827", "#565e6c", "#1d4ed8", "#d1d5db"];

export const styles = StyleSheet.create({
  screen: { flex: 1, backgroundColor: "white" },
  grow: { flex: 1, minWidth: 0 },
  form: { flex: 1, justifyContent: "center", gap: 12, padding: 24 },
  bar: { flexDirection: "row", alignItems: "center", gap: 8, paddingHorizontal: 12, paddingVertical: 8 },
  divided: { borderBottomWidth: StyleSheet.hairlineWidth, borderColor: line },
  title: { fontSize: 24, fontWeight: "700", color: black },
  name: { fontSize: 17, fontWeight: "600", color: black },
  text: { fontSize: 16, color: black },
  muted: { fontSize: 14, color: gray },
  notice: { padding: 6, textAlign: "center" },
  badge: { minWidth: 24, padding: 3, borderRadius: 12, overflow: "hidden", textAlign: "center", color: "white", backgroundColor: blue },
  button: { minHeight: 44, justifyContent: "center", paddingHorizontal: 8 },
  action: { fontSize: 16, fontWeight: "600", textAlign: "center", color: blue },
  disabled: { opacity: 0.4 },
  field: { minHeight: 44, paddingHorizontal: 12, borderWidth: 1, borderRadius: 8, borderColor: line, fontSize: 16, color: black },
  bubble: { alignSelf: "flex-start", maxWidth: "80%", marginHorizontal: 12, marginVertical: 3, padding: 10, borderRadius: 14, backgroundColor: "#f3f4f6" },
  own: { alignSelf: "flex-end", backgroundColor: "#dbeafe" },
  photo: { width: 220, height: 220, borderRadius: 8 },
});
