import type { Client } from "./client.js";
import { type Message } from "./message.js";
import type { Ack } from "./protocol.js";
/** How long a streamed message can go without an update before clients display it as interrupted, in milliseconds. */
export declare const streamTimeout = 60000;
/** The pieces of a streamed message, such as the tokens of a language model. */
export type Chunks = AsyncIterable<string> | Iterable<string>;
/** The options of {@link stream} and {@link resumeStream}. */
export interface StreamOptions {
    /** Stops the stream and leaves its message unfinished. */
    signal?: AbortSignal;
}
/**
 * Sends a message that readers see while it is being written. The first chunks are sent as a message and the rest as edits, at most once per second. The
 * promise resolves with the message's acknowledgment when the server has stored the final text.
 *
 * If `chunks` throws or an update fails, the promise rejects and the message stays unfinished. Clients then display it as interrupted.
 *
 * @example
 * ```ts
 * const ack = await stream(chat, { conv: "help", content_type: "text/markdown" }, model.generate(question));
 * ```
 */
export declare function stream(client: Client, message: Omit<Message, "text" | "more">, chunks: Chunks, options?: StreamOptions): Promise<Ack>;
/**
 * Continues one of the user's unfinished messages, for example after a restart. The message's new text begins with `text`. Pass the current text to append
 * to it, or omit `text` to start over.
 */
export declare function resumeStream(client: Client, message: {
    conv: string;
    seq: number;
    text?: string;
}, chunks: Chunks, options?: StreamOptions): Promise<void>;
