import { jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { View } from "react-native";
import { useChat } from "../react/provider.js";
import { useFeature, useFormat } from "../react/settings.js";
import { useConnectionNotice } from "../react/use-connection-status.js";
import { layout, Notice, TextButton } from "./controls.js";
import { useColors } from "./theme.js";
/** A notice that is visible while the client is not connected. */
export function ConnectionStatus() {
    const [chat, format, { text, stopped }, { bubble }] = [useChat(), useFormat(), useConnectionNotice(), useColors()];
    if (!useFeature("connectionStatus"))
        return null;
    return (_jsxs(View, { "aria-live": "polite", style: [layout.row, layout.center, { backgroundColor: bubble }], children: [_jsx(Notice, { text: text }), stopped && _jsx(TextButton, { label: format.text("retry"), onPress: () => chat.reconnect() })] }));
}
