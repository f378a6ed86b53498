import { jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
// The containers that keep their content clear of the notch, the system bars and the keyboard.
import { createContext, useContext, useEffect, useLayoutEffect, useRef, useState } from "react";
import { Keyboard, KeyboardAvoidingView, Modal, Platform, Pressable, StyleSheet, View } from "react-native";
import { initialWindowMetrics, SafeAreaProvider, SafeAreaView, useSafeAreaFrame } from "react-native-safe-area-context";
import { useFormat } from "../react/settings.js";
import { DefaultConfig } from "./config.js";
import { IconButton, Label, layout } from "./controls.js";
import { FocusContext } from "./device.js";
import { useColors, useDirection } from "./theme.js";
const InScreen = /* @__PURE__ */ createContext(false);
/** Fills its parent, and handles safe areas, the keyboard and the writing direction. `Chat`, `ConversationList`, `Conversation` and `Thread` include it. */
export function ChatScreen({ focused = true, children }) {
    const content = _jsx(FocusContext.Provider, { value: useContext(FocusContext) && focused, children: children });
    if (useContext(InScreen))
        return content;
    // A provider of its own measures the screen's position, so that a navigator's header or tab bar needs no manual offset.
    return (_jsx(DefaultConfig, { children: _jsx(InScreen.Provider, { value: true, children: _jsx(SafeAreaProvider, { initialMetrics: initialWindowMetrics, children: _jsx(Inset, { children: content }) }) }) }));
}
function Inset({ color, children }) {
    const [{ background }, direction, { y }] = [useColors(), useDirection(), useSafeAreaFrame()];
    // The keyboard's position refers to the window. On iOS, the frame refers to the nearest view controller, which a native header can push down.
    const origin = useRef(null);
    const [top, setTop] = useState(0);
    const measure = () => origin.current?.measureInWindow((_, measured) => setTop(measured || 0));
    return (_jsxs(SafeAreaView, { style: [layout.fill, { backgroundColor: color ?? background }], children: [_jsx(View, { ref: origin, style: StyleSheet.absoluteFill, onLayout: measure }), _jsx(KeyboardAvoidingView, { behavior: "padding", keyboardVerticalOffset: Math.max(y, top), style: layout.fill, children: _jsx(View, { ...(Platform.OS === "web" ? { dir: direction, style: layout.fill } : { style: [layout.fill, { direction }] }), children: children }) })] }));
}
/** Shows `over` in front of its children, which keep their state and their scroll position. */
export function Stack({ over, children }) {
    const { background } = useColors();
    const covered = !!over;
    useLayoutEffect(() => () => Keyboard.dismiss(), [covered]);
    const hidden = Platform.OS === "web" ? { visibility: "hidden" } : styles.transparent;
    return (_jsxs(View, { style: layout.fill, children: [_jsx(View, { "aria-hidden": covered, style: [layout.fill, covered && hidden], children: _jsx(ChatScreen, { focused: !covered, children: children }) }), covered && _jsx(View, { style: [StyleSheet.absoluteFill, { backgroundColor: background }], children: over })] }));
}
let overlays = 0;
/** Returns whether a sheet or the photo viewer covers the messages. */
export const hasOverlay = () => overlays > 0;
/** Covers the whole window while it is mounted. Android's back button closes it. */
export function Overlay({ title, color, onClose, children }) {
    const [visible, setVisible] = useState(Platform.OS !== "web"); // in StrictMode, react-native-web loses a modal until it renders again
    useEffect(() => {
        setVisible(true);
        overlays++;
        return () => void overlays--;
    }, []);
    return (_jsx(Modal, { transparent: true, statusBarTranslucent: true, navigationBarTranslucent: true, supportedOrientations: ["portrait", "landscape"], visible: visible, "aria-label": title, onRequestClose: onClose, children: _jsx(SafeAreaProvider, { initialMetrics: initialWindowMetrics, children: _jsx(Inset, { color: color, children: _jsx(View, { style: layout.fill, onAccessibilityEscape: onClose, children: children }) }) }) }));
}
const LockSheet = /* @__PURE__ */ createContext(undefined);
/** Prevents the user from closing the enclosing sheet while `locked` is set. */
export function useSheetLock(locked = false) {
    const setLocked = useContext(LockSheet);
    useLayoutEffect(() => {
        setLocked?.(locked);
        return () => setLocked?.(false);
    }, [locked, setLocked]);
}
/** A panel at the bottom of the window. Change its content instead of opening a second one, which iOS would not show while the first closes. */
export function Sheet({ title, onClose, children }) {
    const [colors, format] = [useColors(), useFormat()];
    const [locked, setLocked] = useState(false);
    const close = () => locked || onClose();
    return (_jsxs(Overlay, { title: title, color: "#0009", onClose: close, children: [_jsx(Pressable, { accessible: false, tabIndex: -1, style: styles.backdrop, onPress: close }), _jsxs(View, { style: [styles.sheet, { backgroundColor: colors.background, borderColor: colors.border }], children: [_jsxs(View, { style: [layout.row, styles.title], children: [_jsx(Label, { role: "heading", size: "title", numberOfLines: 2, style: layout.fill, children: title }), _jsx(IconButton, { icon: "close", label: format.text("close"), onPress: close })] }), _jsx(LockSheet.Provider, { value: setLocked, children: children })] })] }));
}
const styles = /* @__PURE__ */ StyleSheet.create({
    transparent: { opacity: 0 },
    backdrop: { flexGrow: 1, minHeight: 24, outlineWidth: 0, opacity: 0 },
    sheet: {
        flexShrink: 1, alignSelf: "center", width: "96%", maxWidth: 480, marginBottom: 8, paddingBottom: 8, borderWidth: 1, borderRadius: 20, overflow: "hidden",
    },
    title: { padding: 6, paddingStart: 16 },
});
