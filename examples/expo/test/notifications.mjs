// Replaces the native side of expo-notifications.
import { Emitter } from "./emitter.mjs";

/** The notifications of a phone. They outlive the app's process. */
export class NotificationCenter {
  token = "first-token";
  /** What the user answers to the prompt for the permission. */
  allows = true;
  granted = false;
  prompts = 0;
  badge = 0;
  channels = new Set();
  /** @type {Map<string, object>} By identifier. */
  presented = new Map();
  lastResponse = null;
  events = new Emitter();

  changeToken(/** @type {string} */ token) {
    this.events.emit("onDevicePushToken", { devicePushToken: (this.token = token) });
  }

  /** @param {string} identifier @param {object} data */
  present(identifier, data) {
    this.presented.set(identifier, { request: { identifier, content: { data } } });
  }

  /** Delivers a notification while the app is open, and resolves to whether the app shows it. @param {object} data */
  arrive(data) {
    return new Promise((resolve) => {
      this.handled = resolve;
      this.events.emit("onHandleNotification", { id: "arrived", notification: { request: { identifier: "arrived", content: { data } } } });
    });
  }

  /** Taps a notification with this data. Without `running`, the app finds the tap when it starts. */
  tap(/** @type {object} */ data, running = true) {
    this.lastResponse = { notification: { request: { identifier: "tapped", content: { data } } } };
    if (running) this.events.emit("onDidReceiveNotificationResponse", this.lastResponse);
  }

  /** Returns Expo's modules for a new process, by name. */
  modules() {
    const events = (this.events = new Emitter());
    const source = { __expo_module_name__: "notifications", addListener: events.addListener.bind(events), emit: events.emit.bind(events) };
    return {
      NotificationsServerRegistrationModule: { getRegistrationInfoAsync: async () => null },
      ExpoBadgeModule: { setBadgeCountAsync: async (count) => void (this.badge = count) },
      ExpoNotificationChannelManager: { setNotificationChannelAsync: async (id) => void this.channels.add(id) },
      ExpoNotificationPermissionsModule: {
        getPermissionsAsync: async () => ({ granted: this.granted, status: this.granted ? "granted" : this.prompts ? "denied" : "undetermined" }),
        requestPermissionsAsync: async () => {
          this.prompts++;
          return { granted: (this.granted = this.allows) };
        },
      },
      ExpoNotificationPresenter: {
        getPresentedNotificationsAsync: async () => [...this.presented.values()],
        dismissNotificationAsync: async (identifier) => void this.presented.delete(identifier),
      },
      ExpoNotificationsHandlerModule: {
        ...source,
        listenerCount: events.listenerCount.bind(events),
        handleNotificationAsync: async (_, { shouldShowBanner }) => this.handled(shouldShowBanner),
      },
      ExpoNotificationsEmitter: {
        ...source,
        getLastNotificationResponse: () => this.lastResponse,
        clearLastNotificationResponse: () => (this.lastResponse = null),
      },
      ExpoPushTokenManager: {
        ...source,
        getDevicePushTokenAsync: async () => {
          this.changeToken(this.token); // both platforms also report a requested token as an event
          return this.token;
        },
      },
    };
  }
}
