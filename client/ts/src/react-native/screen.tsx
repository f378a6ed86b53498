// The containers that keep their content clear of the notch, the system bars and the keyboard.
import { createContext, useContext, useEffect, useLayoutEffect, useRef, useState, type ComponentRef, type ReactElement, type ReactNode } from "react";
import { Keyboard, KeyboardAvoidingView, Modal, Platform, Pressable, StyleSheet, View } from "react-native";
import { initialWindowMetrics, SafeAreaProvider, SafeAreaView, useSafeAreaFrame } from "react-native-safe-area-context";
import { useFormat } from "../react/settings.js";
import { DefaultConfig } from "./config.js";
import { IconButton, Label, layout } from "./controls.js";
import { FocusContext } from "./device.js";
import { useColors, useDirection } from "./theme.js";

/** The props of {@link ChatScreen}. */
export interface ChatScreenProps {
  /** Pass false while a navigator covers the screen, so that it marks nothing as read and ignores Android's back button. */
  focused?: boolean;
  children?: ReactNode;
}

const InScreen = /* @__PURE__ */ createContext(false);

/** Fills its parent, and handles safe areas, the keyboard and the writing direction. `Chat`, `ConversationList`, `Conversation` and `Thread` include it. */
export function ChatScreen({ focused = true, children }: ChatScreenProps): ReactElement {
  const content = <FocusContext.Provider value={useContext(FocusContext) && focused}>{children}</FocusContext.Provider>;
  if (useContext(InScreen)) return content;
  // A provider of its own measures the screen's position, so that a navigator's header or tab bar needs no manual offset.
  return (
    <DefaultConfig>
      <InScreen.Provider value>
        <SafeAreaProvider initialMetrics={initialWindowMetrics}><Inset>{content}</Inset></SafeAreaProvider>
      </InScreen.Provider>
    </DefaultConfig>
  );
}

function Inset({ color, children }: { color?: string; children: ReactNode }): ReactElement {
  const [{ background }, direction, { y }] = [useColors(), useDirection(), useSafeAreaFrame()];
  // The keyboard's position refers to the window. On iOS, the frame refers to the nearest view controller, which a native header can push down.
  const origin = useRef<ComponentRef<typeof View>>(null);
  const [top, setTop] = useState(0);
  const measure = () => origin.current?.measureInWindow((_, measured) => setTop(measured || 0));
  return (
    <SafeAreaView style={[layout.fill, { backgroundColor: color ?? background }]}>
      <View ref={origin} style={StyleSheet.absoluteFill} onLayout={measure} />
      <KeyboardAvoidingView behavior="padding" keyboardVerticalOffset={Math.max(y, top)} style={layout.fill}>
        <View {...(Platform.OS === "web" ? { dir: direction, style: layout.fill } : { style: [layout.fill, { direction }] })}>{children}</View>
      </KeyboardAvoidingView>
    </SafeAreaView>
  );
}

/** Shows `over` in front of its children, which keep their state and their scroll position. */
export function Stack({ over, children }: { over: ReactNode; children: ReactNode }): ReactElement {
  const { background } = useColors();
  const covered = !!over;
  useLayoutEffect(() => () => Keyboard.dismiss(), [covered]);
  const hidden = Platform.OS === "web" ? ({ visibility: "hidden" } as object) : styles.transparent;
  return (
    <View style={layout.fill}>
      <View aria-hidden={covered} style={[layout.fill, covered && hidden]}><ChatScreen focused={!covered}>{children}</ChatScreen></View>
      {covered && <View style={[StyleSheet.absoluteFill, { backgroundColor: background }]}>{over}</View>}
    </View>
  );
}

interface OverlayProps {
  title: string;
  onClose(this: void): void;
  children: ReactNode;
}

let overlays = 0;

/** Returns whether a sheet or the photo viewer covers the messages. */
export const hasOverlay = (): boolean => overlays > 0;

/** Covers the whole window while it is mounted. Android's back button closes it. */
export function Overlay({ title, color, onClose, children }: OverlayProps & { color?: string }): ReactElement {
  const [visible, setVisible] = useState(Platform.OS !== "web"); // in StrictMode, react-native-web loses a modal until it renders again
  useEffect(() => {
    setVisible(true);
    overlays++;
    return () => void overlays--;
  }, []);
  return (
    <Modal
      transparent statusBarTranslucent navigationBarTranslucent supportedOrientations={["portrait", "landscape"]}
      visible={visible} aria-label={title} onRequestClose={onClose}
    >
      <SafeAreaProvider initialMetrics={initialWindowMetrics}>
        <Inset color={color}><View style={layout.fill} onAccessibilityEscape={onClose}>{children}</View></Inset>
      </SafeAreaProvider>
    </Modal>
  );
}

const LockSheet = /* @__PURE__ */ createContext<((locked: boolean) => void) | undefined>(undefined);

/** Prevents the user from closing the enclosing sheet while `locked` is set. */
export function useSheetLock(locked = false): void {
  const setLocked = useContext(LockSheet);
  useLayoutEffect(() => {
    setLocked?.(locked);
    return () => setLocked?.(false);
  }, [locked, setLocked]);
}

/** A panel at the bottom of the window. Change its content instead of opening a second one, which iOS would not show while the first closes. */
export function Sheet({ title, onClose, children }: OverlayProps): ReactElement {
  const [colors, format] = [useColors(), useFormat()];
  const [locked, setLocked] = useState(false);
  const close = () => locked || onClose();
  return (
    <Overlay title={title} color="#0009" onClose={close}>
      <Pressable accessible={false} tabIndex={-1} style={styles.backdrop} onPress={close} />
      <View style={[styles.sheet, { backgroundColor: colors.background, borderColor: colors.border }]}>
        <View style={[layout.row, styles.title]}>
          <Label role="heading" size="title" numberOfLines={2} style={layout.fill}>{title}</Label>
          <IconButton icon="close" label={format.text("close")} onPress={close} />
        </View>
        <LockSheet.Provider value={setLocked}>{children}</LockSheet.Provider>
      </View>
    </Overlay>
  );
}

const styles = /* @__PURE__ */ StyleSheet.create({
  transparent: { opacity: 0 },
  backdrop: { flexGrow: 1, minHeight: 24, outlineWidth: 0, opacity: 0 },
  sheet: {
    flexShrink: 1, alignSelf: "center", width: "96%", maxWidth: 480, marginBottom: 8, paddingBottom: 8, borderWidth: 1, borderRadius: 20, overflow: "hidden",
  },
  title: { padding: 6, paddingStart: 16 },
});
