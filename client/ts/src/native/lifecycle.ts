import type { Client } from "../client.js";

/** The part of React Native's `AppState` that the SDK uses. */
export interface AppStateSource {
  currentState?: string | null;
  addEventListener(type: "change", listener: (state: string) => void): { remove(): void };
}

/** The part of `@react-native-community/netinfo` that the SDK uses. */
export interface NetInfoSource {
  addEventListener(listener: (state: { type: string; isConnected: boolean | null; isInternetReachable?: boolean | null }) => void): () => void;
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
export function followApp(chat: Client, appState: AppStateSource, netInfo?: NetInfoSource): () => void {
  let background = false;
  let started = false;
  let network: string | undefined;

  // There is no grace period, because timers do not run in the background.
  const stopIfIdle = () => {
    if (!background || chat.outbox().some(({ state }) => state === "waiting")) return;
    started = false;
    chat.stop();
  };
  const check = () => chat.state.phase === "stopped" || chat.reconnect(); // a permanent error is not the network's fault
  const changed = (state: string | null | undefined) => {
    background = state === "background"; // iOS is "inactive" during a call or a system dialog
    if (background) return stopIfIdle();
    if (started) return void check(); // the app may have been suspended with an open connection
    started = true;
    chat.start();
  };

  const subscription = appState.addEventListener("change", changed);
  const outboxChanged = () => queueMicrotask(stopIfIdle); // after the outbox has finished its update
  const listeners = [chat.on("outbox", outboxChanged), chat.on("discarded", outboxChanged)];
  const offNetwork = netInfo?.addEventListener(({ type, isConnected, isInternetReachable }) => {
    const before = network;
    network = `${type} ${isConnected} ${isInternetReachable}`; // Android also reports each change of the signal strength
    if (before && before !== network && isConnected) check();
  });
  changed(appState.currentState);
  return () => {
    subscription.remove();
    for (const off of listeners) off();
    offNetwork?.();
    background = false; // for a microtask that is still queued
    chat.stop();
  };
}
