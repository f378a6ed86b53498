// The parts of Expo that the provider uses. TestExpo checks the provider against the real declarations instead of these.

declare module "@react-native-async-storage/async-storage" {
  const storage: import("../native/storage.js").StringStore;
  export default storage;
}

declare module "@react-native-community/netinfo" {
  interface State { type: string; isConnected: boolean | null }
  export function useNetInfoInstance(paused: boolean, options: { reachabilityShouldRun(): boolean }): { netInfo: State };
}

declare module "expo-clipboard" {
  export function setStringAsync(text: string): Promise<boolean>;
}

declare module "expo-crypto" {
  export function getRandomValues(bytes: Uint8Array): Uint8Array;
}

declare module "expo-image-manipulator" {
  export enum SaveFormat { JPEG = "jpeg", PNG = "png" }
  export interface ImageRef {
    width: number;
    height: number;
    saveAsync(options: { format: SaveFormat; compress: number }): Promise<{ uri: string; width: number; height: number }>;
    release(): void;
  }
  export const ImageManipulator: {
    manipulate(source: string | ImageRef): { resize(size: { width: number }): unknown; renderAsync(): Promise<ImageRef>; release(): void };
  };
}

declare module "expo-image-picker" {
  export interface ImagePickerAsset { uri: string; width: number; height: number; fileName?: string | null; mimeType?: string }
  interface Options { allowsMultipleSelection: boolean; selectionLimit: number }
  export function launchCameraAsync(): Promise<{ assets: ImagePickerAsset[] | null }>;
  export function requestCameraPermissionsAsync(): Promise<{ granted: boolean }>;
  export function launchImageLibraryAsync(options: Options): Promise<{ assets: ImagePickerAsset[] | null }>;
}

declare module "expo-notifications" {
  export interface EventSubscription { remove(): void }
  export interface Notification { request: { identifier: string; content: { data?: Record<string, unknown> } } }
  export interface NotificationResponse { notification: Notification }
  export enum AndroidImportance { HIGH = 6 }
  export function addNotificationResponseReceivedListener(listener: (response: NotificationResponse) => void): EventSubscription;
  export function addPushTokenListener(listener: (token: { data: string }) => void): EventSubscription;
  export function clearLastNotificationResponse(): void;
  export function dismissNotificationAsync(identifier: string): Promise<void>;
  export function getDevicePushTokenAsync(): Promise<{ data: string }>;
  export function getLastNotificationResponse(): NotificationResponse | null;
  export function getPermissionsAsync(): Promise<{ granted: boolean }>;
  export function getPresentedNotificationsAsync(): Promise<Notification[]>;
  export function requestPermissionsAsync(): Promise<{ granted: boolean }>;
  export function setBadgeCountAsync(count: number): Promise<boolean>;
  type Behavior = Record<"shouldShowBanner" | "shouldShowList" | "shouldPlaySound" | "shouldSetBadge", boolean>;
  export function setNotificationHandler(handler: { handleNotification(notification: Notification): Promise<Behavior> }): void;
  export function setNotificationChannelAsync(id: string, channel: { name: string; importance: AndroidImportance }): Promise<unknown>;
}
