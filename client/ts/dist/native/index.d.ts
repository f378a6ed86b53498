/**
 * Storage, connection management and push notifications for React Native. The module imports nothing from React Native: pass its objects as
 * arguments. See docs/guides/react-native.md.
 *
 * @packageDocumentation
 */
export { followApp, type AppStateSource, type NetInfoSource } from "./lifecycle.js";
export { deviceID, registerPush, unregisterPush, type PushToken } from "./push.js";
export { NativeStorage, type StringStore } from "./storage.js";
