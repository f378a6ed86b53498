import { createClient, Session, signOut } from "@chatnode/client";
import { NativeStorage, registerPush } from "@chatnode/client/native";
import AsyncStorage from "@react-native-async-storage/async-storage";
import * as Notifications from "expo-notifications";
import * as SecureStore from "expo-secure-store";
import { Platform } from "react-native";

/** @typedef {{ session: Session, chat: import("@chatnode/client").Client }} Account */

const storage = new NativeStorage(AsyncStorage);

// AsyncStorage is not encrypted, so the session goes into the keychain. A session never lists keys.
const secrets = new NativeStorage({
  getItem: SecureStore.getItemAsync,
  setItem: SecureStore.setItemAsync,
  removeItem: SecureStore.deleteItemAsync,
  getAllKeys: async () => [],
});

/** @returns {Account} */
const accountOf = (/** @type {Session} */ session) => ({ session, chat: createClient(session.node, { session, storage }) });

/** Returns the account that is signed in, if any. It needs no network. */
export async function resume() {
  const server = await storage.get("server");
  const session = typeof server === "string" ? await Session.saved(server, secrets) : undefined;
  return session && accountOf(session);
}

/** @param {{ server: string, user: string, password: string, register: boolean }} form */
export async function signIn({ server, user, password, register }) {
  const credentials = { user, password, device_name: `Example app on ${Platform.OS}` };
  const session = await (register ? Session.register(server, credentials, secrets) : Session.signIn(server, credentials, secrets));
  await storage.set("server", server);
  return accountOf(session);
}

/** Ends the session with its push subscription, and deletes the user's data from the phone. */
export async function leave(/** @type {Account} */ { chat }) {
  // If the server cannot be reached, it keeps the subscription. Give up the token instead.
  await signOut(chat).catch(() => Notifications.unregisterForNotificationsAsync());
}

/**
 * Asks for the permission to show notifications, and keeps the phone's push token registered. Returns a function that stops this.
 *
 * @param {Account} account
 * @param {(error?: Error) => void} report Receives the result of each attempt.
 */
export function followPushToken({ chat, session }, report) {
  const kind = Platform.OS === "ios" ? "apns" : "fcm";
  const { locale } = Intl.DateTimeFormat().resolvedOptions();
  let [token, registered] = ["", ""];
  const update = async () => {
    if (token === registered || chat.state.phase !== "online") return;
    registered = token;
    try {
      await registerPush(chat, session.device, { kind, token, locale });
      report();
    } catch (error) {
      registered = ""; // try again on the next connection
      report(/** @type {Error} */ (error));
    }
  };
  const take = (/** @type {Notifications.DevicePushToken} */ { data }) => {
    token = data;
    void update();
  };
  /** @type {Notifications.EventSubscription | undefined} */
  let subscription;
  const ask = async () => {
    subscription = Notifications.addPushTokenListener(take); // throws in Expo Go on Android
    // Android asks for the permission only if the app has a channel.
    const channel = { name: "Messages", importance: Notifications.AndroidImportance.HIGH };
    if (Platform.OS === "android") await Notifications.setNotificationChannelAsync("default", channel);
    if ((await Notifications.requestPermissionsAsync()).granted) take(await Notifications.getDevicePushTokenAsync());
  };
  ask().catch(report);
  const off = chat.on("state", update);
  return () => {
    off();
    subscription?.remove();
  };
}
