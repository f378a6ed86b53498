import { ChatError } from "../errors.js";
import { randomHex } from "../ids.js";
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

const deviceKey = "chatnode-device"; // outside every NativeStorage, so that it survives `clear`
const deviceIDs = /* @__PURE__ */ new WeakMap<DeviceStore, Promise<string>>();

/**
 * Returns an ID that stays the same until the app is uninstalled, for `createClient` and {@link registerPush}. With a `Session`, use
 * `session.device` instead. With a token that is bound to a device, use that device's ID.
 */
export function deviceID(store: DeviceStore): Promise<string> {
  const id = deviceIDs.get(store) ?? readOrCreate(store);
  deviceIDs.set(store, id);
  id.catch(() => deviceIDs.delete(store));
  return id;
}

async function readOrCreate(store: DeviceStore): Promise<string> {
  const stored = await store.getItem(deviceKey);
  if (stored) return stored;
  const id = `app-${randomHex(8)}`;
  await store.setItem(deviceKey, id);
  return id;
}

/**
 * Registers a device's push token, replacing its previous one. Call it whenever the app starts, a user signs in or the token changes. `caller`
 * is a client or a session. Options that the kind of token does not support are omitted.
 */
export function registerPush(caller: Caller, device: string, { kind, token, locale, retract }: PushToken): Promise<void>; // as released
export async function registerPush(caller: Caller, device: string, push: PushToken): Promise<void> {
  const { kind, token, locale, retract, topic, sandbox, channel, dataOnly, shared } = push;
  if (/^Expo(nent)?PushToken\[/.test(token)) {
    throw new ChatError("invalid", "an Expo push token cannot be registered: use the token from getDevicePushTokenAsync");
  }
  const options = kind === "apns" ? { topic, sandbox } : { channel, data_only: dataOnly };
  await caller.http("PUT", pathOf(device), { kind, token, retract, locale: locale || undefined, shared, ...options });
}

/** Stops a device's push notifications. `signOut` also tries this for the client's device, but does not report a failure. */
export async function unregisterPush(caller: Caller, device: string): Promise<void> {
  await caller.http("DELETE", pathOf(device));
}

function pathOf(device: string): string {
  if (!device) throw new ChatError("invalid", "the device ID is empty: pass session.device, or the result of deviceID");
  return `/v1/devices/${encodeURIComponent(device)}/push`;
}
