// What the components need from the phone.
import { createContext, useContext, useEffect, useMemo, useRef, useSyncExternalStore, type ReactElement, type ReactNode } from "react";
import { AppState, BackHandler, Platform } from "react-native";
import type { FileSource } from "../blob.js";

/** A place to open. */
export interface Destination {
  conv: string;
  /** The first message of a thread, or 0 for the conversation itself. */
  root?: number;
  /** The message to scroll to. The default is the first unread one. */
  seq?: number;
}

/** The functions that React Native lacks. A control is hidden if its function is missing. */
export interface Device {
  /** Lets the user choose photos or other files. It returns none if the user cancels. */
  pickPhotos?(this: void): Promise<FileSource[]>;
  /** Like `pickPhotos`, with the camera. */
  takePhoto?(this: void): Promise<FileSource[]>;
  /** Like `pickPhotos`, for documents. */
  pickFiles?(this: void): Promise<FileSource[]>;
  /** Puts a text on the clipboard. */
  copy?(this: void, text: string): unknown;
  /** Where a tapped notification or link leads. `Chat` opens each object once. */
  destination?: Destination;
}

const DeviceContext = /* @__PURE__ */ createContext<Device>({});

/** Supplies the phone's functions in an app without Expo, or replaces some of those of `ExpoChatProvider`. */
export function DeviceProvider({ children, ...own }: Device & { children?: ReactNode }): ReactElement {
  const { pickPhotos, takePhoto, pickFiles, copy, destination } = { ...useDevice(), ...own };
  const device = useMemo(() => ({ pickPhotos, takePhoto, pickFiles, copy, destination }), [pickPhotos, takePhoto, pickFiles, copy, destination]);
  return <DeviceContext.Provider value={device}>{children}</DeviceContext.Provider>;
}

export const useDevice = (): Device => useContext(DeviceContext);

export const deviceLocale = (): string => new Intl.DateTimeFormat().resolvedOptions().locale;

/** False for a screen that stays mounted behind another one. */
export const FocusContext = /* @__PURE__ */ createContext(true);

function onAppState(listener: () => void): () => void {
  const subscription = AppState.addEventListener("change", listener);
  return () => subscription.remove();
}

/** Returns whether the user can see the component: its screen is in front, and the app is active. */
export function useVisible(): boolean {
  const active = useSyncExternalStore(onAppState, () => AppState.currentState === "active", () => false);
  return useContext(FocusContext) && active;
}

/** Handles Android's back button while the component's screen is in front. */
export function useBackButton(onBack: (() => void) | undefined): void {
  const enabled = useContext(FocusContext) && !!onBack && Platform.OS === "android";
  const latest = useRef(onBack);
  useEffect(() => void (latest.current = onBack));
  useEffect(() => {
    if (!enabled) return;
    const subscription = BackHandler.addEventListener("hardwareBackPress", () => {
      latest.current?.();
      return true;
    });
    return () => subscription.remove();
  }, [enabled]);
}
