import type { PushToken } from "../native/push.js";
import { type Destination } from "../react-native/device.js";
/** How the app uses push notifications. `locale` defaults to the phone's language. */
export interface NotificationOptions extends Pick<PushToken, "locale" | "topic" | "sandbox"> {
    /** Whether to ask for the permission once the client has connected. The default is true. */
    ask?: boolean;
    /** Whether to update the app's badge and dismiss the notifications of read messages. The default is true. */
    badge?: boolean;
    /** Whether the app's other accounts keep receiving notifications. The default is false. */
    shared?: boolean;
    /** Called when the user taps a notification, so that the app can navigate to its chat. `Chat` opens the conversation by itself. */
    onOpen?(this: void, destination: Destination): void;
    /** Called when notifications cannot be set up, as in Expo Go on Android. The default logs a warning. */
    onError?(this: void, error: unknown): void;
}
/** Receives push notifications while it is mounted. It leaves the app's other notifications alone. */
export declare function PushNotifications(options: NotificationOptions): null;
