import { type ReactElement } from "react";
import { type ChatProviderProps, type OptionalUserProps } from "../react/provider.js";
import { type NotificationOptions } from "./notifications.js";
/**
 * The props of `ChatProvider`, and those for the phone. `notifications={false}` turns push notifications off. `camera` offers to take a
 * photo; the app must then declare the camera permission, or iOS ends it.
 */
export type ExpoChatProviderProps = ChatProviderProps & {
    notifications?: NotificationOptions | false;
    camera?: boolean;
};
type PhoneProps = Pick<ExpoChatProviderProps, "notifications" | "camera">;
/**
 * A `ChatProvider` for Expo. It supplies random numbers, storage, a device ID, the photo picker, the camera, the clipboard and push notifications.
 * It keeps the client connected while the app is in the foreground, and stops it when it unmounts.
 */
export declare function ExpoChatProvider(props: OptionalUserProps & PhoneProps): ReactElement | null;
export declare function ExpoChatProvider({ notifications, children, ...props }: ExpoChatProviderProps): ReactElement | null;
export {};
