import type { ReactElement } from "react";
import { Platform, StyleSheet, View } from "react-native";
import type { FeedRow } from "../protocol.js";
import { useFormat } from "../react/settings.js";
import type { Format } from "../react/texts.js";
import { useInboxItem } from "../react/use-conversations.js";
import { ConfiguredAvatar } from "./avatar.js";
import { Label, layout, Touchable } from "./controls.js";
import { useColors } from "./theme.js";

/** The props of {@link ConversationItem}. */
export interface ConversationItemProps {
  row: FeedRow;
  onSelect(this: void, conv: string): void;
}

/** One row of the conversation list. */
export function ConversationItem({ row, onSelect }: ConversationItemProps): ReactElement {
  const { conv } = row;
  const [format, { title, partner, label, text, draft, time, muted }] = [useFormat(), useInboxItem(row)];
  const badges = badgesOf(row, format);
  const preview = `${label} ${text}`.trim();
  const spoken = [title, ...badges.map(({ name }) => name), muted && format.text("muted"), preview, time].filter(Boolean).join(", ");
  return (
    <Touchable aria-label={Platform.OS === "web" ? undefined : spoken} style={layout.item} onPress={() => onSelect(conv)}>
      <ConfiguredAvatar user={partner} conv={conv} name={title} avatar={row.avatar} size={48} />
      <View style={layout.fill}>
        <View style={layout.row}>
          <Label bold numberOfLines={1} style={layout.fill}>{title}</Label>
          <Label size="small" color="muted">{muted ? `${format.text("muted")} · ${time}` : time}</Label>
        </View>
        <View style={layout.row}>
          <Label color={draft ? "danger" : "muted"} numberOfLines={1} style={layout.fill}>{preview}</Label>
          <Badges badges={badges} muted={muted} />
        </View>
      </View>
    </Touchable>
  );
}

/** The row that leads to the archived conversations, with what is unread in them. */
export function ArchiveItem({ unread, onPress }: { unread: Partial<FeedRow>; onPress(this: void): void }): ReactElement {
  const format = useFormat();
  const [label, badges] = [format.text("archived"), badgesOf(unread, format)];
  const spoken = [label, ...badges.map(({ name }) => name)].join(", ");
  return (
    <Touchable aria-label={Platform.OS === "web" ? undefined : spoken} style={layout.item} onPress={onPress}>
      <Label color="accent" style={layout.fill}>{label}</Label>
      <Badges badges={badges} />
    </Touchable>
  );
}

interface Badge {
  sign: string;
  /** The label for screen readers. */
  name: string;
}

function badgesOf({ unread = 0, mentioned, threads, marked_unread }: Partial<FeedRow>, format: Format): Badge[] {
  return [
    unread > 0 && mentioned && { sign: "@", name: format.text("mentioned") },
    !!threads && { sign: "↳", name: format.text("newThreadReplies") },
    unread > 0 && { sign: format.number(unread), name: format.text("unread", { count: unread }) },
    !unread && marked_unread && { sign: "", name: format.text("markedUnread") },
  ].filter((badge) => !!badge);
}

function Badges({ badges, muted }: { badges: Badge[]; muted?: boolean }): ReactElement[] {
  const colors = useColors();
  return badges.map(({ sign, name }) => (
    <View key={sign} role="img" aria-label={name} style={[layout.center, styles.badge, { backgroundColor: muted ? colors.muted : colors.accent }]}>
      <Label size="small" color="onAccent" bold>{sign}</Label>
    </View>
  ));
}

const styles = /* @__PURE__ */ StyleSheet.create({ badge: { minWidth: 22, minHeight: 22, paddingHorizontal: 5, borderRadius: 11 } });
