"use client";
import { useSyncExternalStore } from "react";
import type { Outgoing } from "../message.js";
import { ConnectionStatus } from "../state/connection-status.js";
import { perClient, Store } from "../state/store.js";
import { useChat, useConnection } from "./provider.js";
import { useFormat } from "./settings.js";

const storeOf = /* @__PURE__ */ perClient((client) => {
  const store: Store<string | null> = new Store<string | null>(null, () => {
    const status = new ConnectionStatus(client);
    return [status.listen(() => store.publish(status.now)), status.start()];
  });
  return { subscribe: (listener: () => void) => store.subscribe(listener), getSnapshot: () => store.snapshot };
});

/** Returns what to tell the user about the connection, or "" if all is well. A client that has `stopped` connects again only on request. */
export function useConnectionNotice(): { text: string; stopped: boolean } {
  const [{ subscribe, getSnapshot }, format, { phase }] = [storeOf(useChat()), useFormat(), useConnection()];
  const now = useSyncExternalStore(subscribe, getSnapshot, () => null);
  if (phase === "stopped") return { text: format.text("disconnected"), stopped: true };
  if (!now || now === "back" || phase === "closed") return { text: "", stopped: false };
  return { text: format.text(now === "offline" ? "offline" : now === "readonly" ? "temporarilyReadOnly" : "connecting"), stopped: false };
}

/** Returns whether an unsent message waits for longer than a round trip, so that the user may want to discard it. */
export function useDelayed(message: Outgoing | undefined): boolean {
  const { phase } = useConnection();
  return message?.state === "waiting" && (phase !== "online" || !!message.error || (!!message.files && !message.uploaded));
}
