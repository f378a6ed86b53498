import AsyncStorage from "@react-native-async-storage/async-storage";
import { useNetInfoInstance } from "@react-native-community/netinfo";
import { setStringAsync } from "expo-clipboard";
import { getRandomValues } from "expo-crypto";
import { useEffect, useRef, useState, type ReactElement, type ReactNode } from "react";
import { AppState, Platform } from "react-native";
import { setRandomSource } from "../ids.js";
import { followApp, type NetInfoSource } from "../native/lifecycle.js";
import { deviceID } from "../native/push.js";
import { NativeStorage } from "../native/storage.js";
import { DefaultConfig } from "../react-native/config.js";
import { DeviceProvider, type Destination } from "../react-native/device.js";
import { ChatProvider, useChat, type ChatProviderProps, type OptionalUserProps } from "../react/provider.js";
import { withTimeout } from "../retry.js";
import { PushNotifications, type NotificationOptions } from "./notifications.js";
import { pickPhotos, takePhoto } from "./photos.js";

/**
 * The props of `ChatProvider`, and those for the phone. `notifications={false}` turns push notifications off. `camera` offers to take a
 * photo; the app must then declare the camera permission, or iOS ends it.
 */
export type ExpoChatProviderProps = ChatProviderProps & { notifications?: NotificationOptions | false; camera?: boolean };

type PhoneProps = Pick<ExpoChatProviderProps, "notifications" | "camera">;

const deviceWithin = 3000; // ms
const netInfoOptions = { reachabilityShouldRun: () => false }; // on iOS, NetInfo would poll a server of Google
const storage = /* @__PURE__ */ new NativeStorage(AsyncStorage);

/**
 * A `ChatProvider` for Expo. It supplies random numbers, storage, a device ID, the photo picker, the camera, the clipboard and push notifications.
 * It keeps the client connected while the app is in the foreground, and stops it when it unmounts.
 */
export function ExpoChatProvider(props: OptionalUserProps & PhoneProps): ReactElement | null;
export function ExpoChatProvider({ notifications, children, ...props }: ExpoChatProviderProps): ReactElement | null;
export function ExpoChatProvider({ notifications = {}, camera, children, ...given }: OptionalUserProps & PhoneProps): ReactElement | null {
  setRandomSource(getRandomValues); // ChatProvider creates its client while it renders
  const props = given as ChatProviderProps;
  const needsID = !props.client && !!props.url && !props.session && props.device === undefined;
  const [stored, setStored] = useState<{ device?: string }>();
  useEffect(() => {
    // If the storage fails, the client uses a random ID.
    if (needsID) withTimeout(deviceID(AsyncStorage), deviceWithin, "reading the device ID").then((device) => setStored({ device }), () => setStored({}));
  }, [needsID]);
  if (needsID && !stored) return null;
  return (
    <ChatProvider {...(props.client ? props : { storage, ...props, ...(needsID && stored) })}>
      <Phone notifications={notifications} camera={camera}>{children}</Phone>
    </ChatProvider>
  );
}

function Phone({ notifications, camera, children }: PhoneProps & { children: ReactNode }): ReactElement {
  const [destination, setDestination] = useState<Destination>();
  const open = (tapped: Destination) => {
    setDestination(tapped);
    if (notifications) notifications.onOpen?.(tapped);
  };
  useLifecycle();
  return (
    <DeviceProvider pickPhotos={pickPhotos} takePhoto={camera ? takePhoto : undefined} copy={setStringAsync} destination={destination}>
      {children}
      {notifications && Platform.OS !== "web" && <DefaultConfig><PushNotifications {...notifications} onOpen={open} /></DefaultConfig>}
    </DeviceProvider>
  );
}

/** Follows the app and the network. A NetInfo instance of its own leaves the app's configuration unchanged. */
function useLifecycle(): void {
  const client = useChat();
  const { netInfo } = useNetInfoInstance(false, netInfoOptions);
  const report = useRef<Parameters<NetInfoSource["addEventListener"]>[0]>(undefined);
  useEffect(() => followApp(client, AppState, {
    addEventListener(listener) {
      report.current = listener;
      return () => (report.current = undefined);
    },
  }), [client]);
  useEffect(() => void (netInfo.isConnected !== null && report.current?.(netInfo)), [client, netInfo]);
}
