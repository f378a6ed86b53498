// What the browser tabs of one user tell each other.
import type { Client } from "../client.js";
import { storageOf } from "./device.js";

/** The news from another tab. */
export interface TabMessage {
  /** The key of a draft that it has stored. */
  draft?: string;
  /** It has deleted the user's drafts. */
  forgotten?: boolean;
  signedOut?: boolean;
}

/** The connection to the other tabs. It does not receive its own messages. */
export interface Tabs {
  post(message: TabMessage): void;
  close(this: void): void;
}

/** Opens a connection to the tabs that have the client's user. Outside a browser, it does nothing. */
export function openTabs(client: Client, take?: (message: TabMessage) => void): Tabs {
  const channel = openChannel(client);
  channel?.addEventListener("message", ({ data }: MessageEvent<(TabMessage & { user?: string }) | null>) => data?.user === client.user && take?.(data));
  return { post: (message) => channel?.postMessage({ user: client.user, ...message }), close: () => channel?.close() };
}

/** Sends one message to the tabs that have the client's user. */
export function tellTabs(client: Client, message: TabMessage): void {
  const tabs = openTabs(client);
  tabs.post(message);
  tabs.close();
}

function openChannel(client: Client): BroadcastChannel | undefined {
  try {
    return globalThis.document && new BroadcastChannel(storageOf(client)?.channel ?? "chatnode");
  } catch {
    return undefined; // Firefox refuses it where the site may store nothing, and then tabs share nothing
  }
}
