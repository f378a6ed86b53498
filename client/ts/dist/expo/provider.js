import { jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import AsyncStorage from "@react-native-async-storage/async-storage";
import { useNetInfoInstance } from "@react-native-community/netinfo";
import { setStringAsync } from "expo-clipboard";
import { getRandomValues } from "expo-crypto";
import { useEffect, useRef, useState } from "react";
import { AppState, Platform } from "react-native";
import { setRandomSource } from "../ids.js";
import { followApp } from "../native/lifecycle.js";
import { deviceID } from "../native/push.js";
import { NativeStorage } from "../native/storage.js";
import { DefaultConfig } from "../react-native/config.js";
import { DeviceProvider } from "../react-native/device.js";
import { ChatProvider, useChat } from "../react/provider.js";
import { withTimeout } from "../retry.js";
import { PushNotifications } from "./notifications.js";
import { pickPhotos, takePhoto } from "./photos.js";
const deviceWithin = 3000; // ms
const netInfoOptions = { reachabilityShouldRun: () => false }; // on iOS, NetInfo would poll a server of Google
const storage = /* @__PURE__ */ new NativeStorage(AsyncStorage);
export function ExpoChatProvider({ notifications = {}, camera, children, ...given }) {
    setRandomSource(getRandomValues); // ChatProvider creates its client while it renders
    const props = given;
    const needsID = !props.client && !!props.url && !props.session && props.device === undefined;
    const [stored, setStored] = useState();
    useEffect(() => {
        // If the storage fails, the client uses a random ID.
        if (needsID)
            withTimeout(deviceID(AsyncStorage), deviceWithin, "reading the device ID").then((device) => setStored({ device }), () => setStored({}));
    }, [needsID]);
    if (needsID && !stored)
        return null;
    return (_jsx(ChatProvider, { ...(props.client ? props : { storage, ...props, ...(needsID && stored) }), children: _jsx(Phone, { notifications: notifications, camera: camera, children: children }) }));
}
function Phone({ notifications, camera, children }) {
    const [destination, setDestination] = useState();
    const open = (tapped) => {
        setDestination(tapped);
        if (notifications)
            notifications.onOpen?.(tapped);
    };
    useLifecycle();
    return (_jsxs(DeviceProvider, { pickPhotos: pickPhotos, takePhoto: camera ? takePhoto : undefined, copy: setStringAsync, destination: destination, children: [children, notifications && Platform.OS !== "web" && _jsx(DefaultConfig, { children: _jsx(PushNotifications, { ...notifications, onOpen: open }) })] }));
}
/** Follows the app and the network. A NetInfo instance of its own leaves the app's configuration unchanged. */
function useLifecycle() {
    const client = useChat();
    const { netInfo } = useNetInfoInstance(false, netInfoOptions);
    const report = useRef(undefined);
    useEffect(() => followApp(client, AppState, {
        addEventListener(listener) {
            report.current = listener;
            return () => (report.current = undefined);
        },
    }), [client]);
    useEffect(() => void (netInfo.isConnected !== null && report.current?.(netInfo)), [client, netInfo]);
}
