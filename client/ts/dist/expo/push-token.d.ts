import type { Client } from "../client.js";
import { type PushToken } from "../native/push.js";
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
export declare function followPushToken(client: Client, { channelName, ask, onError, ...options }: TokenOptions): () => void;
export {};
