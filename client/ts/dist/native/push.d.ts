import type { Session } from "../session.js";
import type { StringStore } from "./storage.js";
/** The token that the operating system has issued for push notifications. */
export interface PushToken {
    /** `fcm` for a token of Firebase Cloud Messaging, `apns` for one of the Apple Push Notification service. */
    kind: "fcm" | "apns";
    /** The device token. An Expo push token is not one. */
    token: string;
    /** The language of the text that the server writes, as a BCP 47 tag. */
    locale?: string;
    /** Also sends a notification with `read` when a message is read on another device. */
    retract?: boolean;
    /** For APNs: the app's bundle ID. The default is the server's setting `push.apns.topic`. */
    topic?: string;
    /** For APNs: whether the token is from the sandbox, as in a development build. The default is the server's setting `push.apns.sandbox`. */
    sandbox?: boolean;
    /** For FCM: the ID of the Android notification channel. The default is `default`. */
    channel?: string;
    /** For FCM: requests data messages, which expo-notifications displays. Otherwise a phone that was offline gets only the latest notification. */
    dataOnly?: boolean;
    /** Set it for every account of an app with several accounts. Otherwise only the last one to register the token receives notifications. */
    shared?: boolean;
}
type Caller = Pick<Session, "http">;
type DeviceStore = Pick<StringStore, "getItem" | "setItem">;
/**
 * Returns an ID that stays the same until the app is uninstalled, for `createClient` and {@link registerPush}. With a `Session`, use
 * `session.device` instead. With a token that is bound to a device, use that device's ID.
 */
export declare function deviceID(store: DeviceStore): Promise<string>;
/**
 * Registers a device's push token, replacing its previous one. Call it whenever the app starts, a user signs in or the token changes. `caller`
 * is a client or a session. Options that the kind of token does not support are omitted.
 */
export declare function registerPush(caller: Caller, device: string, { kind, token, locale, retract }: PushToken): Promise<void>;
/** Stops a device's push notifications. `signOut` also tries this for the client's device, but does not report a failure. */
export declare function unregisterPush(caller: Caller, device: string): Promise<void>;
export {};
