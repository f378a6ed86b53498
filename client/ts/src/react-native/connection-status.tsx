import type { ReactElement } from "react";
import { View } from "react-native";
import { useChat } from "../react/provider.js";
import { useFeature, useFormat } from "../react/settings.js";
import { useConnectionNotice } from "../react/use-connection-status.js";
import { layout, Notice, TextButton } from "./controls.js";
import { useColors } from "./theme.js";

/** A notice that is visible while the client is not connected. */
export function ConnectionStatus(): ReactElement | null {
  const [chat, format, { text, stopped }, { bubble }] = [useChat(), useFormat(), useConnectionNotice(), useColors()];
  if (!useFeature("connectionStatus")) return null;
  return (
    <View aria-live="polite" style={[layout.row, layout.center, { backgroundColor: bubble }]}>
      <Notice text={text} />
      {stopped && <TextButton label={format.text("retry")} onPress={() => chat.reconnect()} />}
    </View>
  );
}
