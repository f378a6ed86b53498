import type { Client } from "../client.js";
/** The part of React Native's `AppState` that the SDK uses. */
export interface AppStateSource {
    currentState?: string | null;
    addEventListener(type: "change", listener: (state: string) => void): {
        remove(): void;
    };
}
/** The part of `@react-native-community/netinfo` that the SDK uses. */
export interface NetInfoSource {
    addEventListener(listener: (state: {
        type: string;
        isConnected: boolean | null;
        isInternetReachable?: boolean | null;
    }) => void): () => void;
}
/**
 * Keeps a client connected while the app is in the foreground. In the background, the client disconnects as soon as it has sent its messages.
 * With `netInfo`, it also reconnects or checks its connection when the network changes. Returns a function that stops both this and the client.
 *
 * @example
 * ```ts
 * const unfollow = followApp(chat, AppState, NetInfo);
 * ```
 */
export declare function followApp(chat: Client, appState: AppStateSource, netInfo?: NetInfoSource): () => void;
