import { jsx as _jsx } from "react/jsx-runtime";
// What the components need from the phone.
import { createContext, useContext, useEffect, useMemo, useRef, useSyncExternalStore } from "react";
import { AppState, BackHandler, Platform } from "react-native";
const DeviceContext = /* @__PURE__ */ createContext({});
/** Supplies the phone's functions in an app without Expo, or replaces some of those of `ExpoChatProvider`. */
export function DeviceProvider({ children, ...own }) {
    const { pickPhotos, takePhoto, pickFiles, copy, destination } = { ...useDevice(), ...own };
    const device = useMemo(() => ({ pickPhotos, takePhoto, pickFiles, copy, destination }), [pickPhotos, takePhoto, pickFiles, copy, destination]);
    return _jsx(DeviceContext.Provider, { value: device, children: children });
}
export const useDevice = () => useContext(DeviceContext);
export const deviceLocale = () => new Intl.DateTimeFormat().resolvedOptions().locale;
/** False for a screen that stays mounted behind another one. */
export const FocusContext = /* @__PURE__ */ createContext(true);
function onAppState(listener) {
    const subscription = AppState.addEventListener("change", listener);
    return () => subscription.remove();
}
/** Returns whether the user can see the component: its screen is in front, and the app is active. */
export function useVisible() {
    const active = useSyncExternalStore(onAppState, () => AppState.currentState === "active", () => false);
    return useContext(FocusContext) && active;
}
/** Handles Android's back button while the component's screen is in front. */
export function useBackButton(onBack) {
    const enabled = useContext(FocusContext) && !!onBack && Platform.OS === "android";
    const latest = useRef(onBack);
    useEffect(() => void (latest.current = onBack));
    useEffect(() => {
        if (!enabled)
            return;
        const subscription = BackHandler.addEventListener("hardwareBackPress", () => {
            latest.current?.();
            return true;
        });
        return () => subscription.remove();
    }, [enabled]);
}
