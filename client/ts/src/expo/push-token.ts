import * as Notifications from "expo-notifications";
import { AppState, Platform } from "react-native";
import type { Client } from "../client.js";
import { pushDeviceOf } from "../create.js";
import { registerPush, type PushToken } from "../native/push.js";

const channel = "messages";

interface TokenOptions extends Pick<PushToken, "locale" | "topic" | "sandbox" | "shared"> {
  /** The name of the channel in Android's settings. */
  channelName: string;
  ask: boolean;
  onError(this: void, error: unknown): void;
}

/**
 * Keeps the phone's push token registered until the returned function is called. After a failure or a denied permission, it tries again when
 * the client reconnects or the app returns to the foreground.
 */
export function followPushToken(client: Client, { channelName, ask, onError, ...options }: TokenOptions): () => void {
  let [token, registered] = ["", ""];
  let stopped = false;
  let changes: Notifications.EventSubscription | undefined;
  let turn = Promise.resolve(); // so that an old token cannot overtake its replacement

  const isPermitted = async () => {
    const importance = Notifications.AndroidImportance.HIGH;
    // Android shows its prompt only if the app has a channel.
    if (Platform.OS === "android") await Notifications.setNotificationChannelAsync(channel, { name: channelName, importance });
    if ((await Notifications.getPermissionsAsync()).granted) return true;
    if (!ask || stopped) return false;
    ask = false; // closing the prompt returns the app to the foreground
    return (await Notifications.requestPermissionsAsync()).granted;
  };
  const register = async () => {
    if (stopped || client.state.phase !== "online" || (token && token === registered)) return;
    changes ??= Notifications.addPushTokenListener(({ data }) => {
      if (!token || token === data) return; // a requested token is also reported as a change
      token = data;
      update();
    });
    if (!(await isPermitted())) return;
    const current = (token ||= (await Notifications.getDevicePushTokenAsync()).data);
    if (stopped) return;
    await registerPush(client, pushDeviceOf(client), { ...options, kind: Platform.OS === "ios" ? "apns" : "fcm", token: current, channel, dataOnly: true });
    registered = current;
  };
  const update = () => void (turn = turn.then(register).catch((error) => void (stopped || onError(error))));

  const off = client.on("state", update);
  const foreground = AppState.addEventListener("change", (state) => state === "active" && update());
  update();
  return () => {
    stopped = true;
    off();
    foreground.remove();
    changes?.remove();
  };
}
