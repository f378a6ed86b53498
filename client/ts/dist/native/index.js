/**
 * Storage, connection management and push notifications for React Native. The module imports nothing from React Native: pass its objects as
 * arguments. See docs/guides/react-native.md.
 *
 * @packageDocumentation
 */
export { followApp } from "./lifecycle.js";
export { deviceID, registerPush, unregisterPush } from "./push.js";
export { NativeStorage } from "./storage.js";
