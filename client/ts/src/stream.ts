// Streamed messages. They are functions instead of methods so that
// bundlers can omit them.
import type { Client } from "./client.js";
import { ChatError } from "./errors.js";
import { conversationOf, textRunes, type Message } from "./message.js";
import type { Ack } from "./protocol.js";

/** How long a streamed message can go without an update before clients display it as interrupted, in milliseconds. */
export const streamTimeout = 60_000;

// The pace of a stream. Every update repeats the whole text, so longer messages are updated less often.
const firstDelay = 250; // collects a few words for the push notification, which only the first send triggers
const interval = 1000;
const bytesPerSecond = 8192;
const keepAlive = streamTimeout / 2; // the longest time between two updates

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
export async function stream(client: Client, message: Omit<Message, "text" | "more">, chunks: Chunks, options: StreamOptions = {}): Promise<Ack> {
  let ack: Ack | undefined;
  await pump(chunks, "", options, async (text, more) => {
    const preview = more ? undefined : message.preview; // the link may be incomplete until the end
    if (ack) await client.editMessage(conversationOf({ ...message, text }, client.welcome!.user), ack.seq, { text, more, preview });
    else ack = await client.send({ ...message, text, more, preview });
  });
  return ack!;
}

/**
 * Continues one of the user's unfinished messages, for example after a restart. The message's new text begins with `text`. Pass the current text to append
 * to it, or omit `text` to start over.
 */
export function resumeStream(
  client: Client,
  message: { conv: string; seq: number; text?: string },
  chunks: Chunks,
  options: StreamOptions = {},
): Promise<void> {
  return pump(chunks, message.text ?? "", options, (text, more) => client.editMessage(message.conv, message.seq, { text, more }));
}

/** Reads the chunks and calls `update` with the text so far. Only one update is in flight at a time, so they cannot be reordered. */
async function pump(chunks: Chunks, start: string, { signal }: StreamOptions, update: (text: string, more: boolean) => Promise<unknown>): Promise<void> {
  const source = new Source(chunks, start, signal);
  try {
    await source.wait(Infinity, () => source.text !== "");
    for (let due = performance.now() + firstDelay; ; ) {
      await source.wait(due - performance.now());
      const { text, ended, failure } = source;
      const bytes = new TextEncoder().encode(text).length;
      due = performance.now() + Math.min(Math.max(interval, (1000 * bytes) / bytesPerSecond), keepAlive);
      if (text === "") throw failure ? failure.error : new ChatError("invalid", "the stream ended without any text");
      await update(text, !ended || !!failure);
      if (failure) throw failure.error;
      if (ended) return;
      await source.wait(keepAlive, () => source.text !== text);
    }
  } finally {
    source.close();
  }
}

/** Collects the chunks in the background, so that a slow server does not delay their producer. */
class Source {
  ended = false;
  failure: { error: unknown } | undefined;
  /** The valid text so far, without a final half of a surrogate pair that the next chunk may complete. */
  text = "";

  private held = "";
  private closed = false;
  private changed = () => {};
  private readonly aborted = () => this.changed();

  constructor(
    chunks: Chunks,
    start: string,
    private readonly signal?: AbortSignal,
  ) {
    signal?.addEventListener("abort", this.aborted);
    this.add(start);
    void this.read(chunks);
  }

  /** Waits until `ready` returns true, the chunks end or `ms` have passed. It throws if the stream was aborted. */
  async wait(ms: number, ready = () => false): Promise<void> {
    await new Promise<void>((resolve) => {
      const timer = ms === Infinity ? undefined : setTimeout(resolve, Math.max(ms, 0));
      this.changed = () => {
        if (!this.ended && !this.signal?.aborted && !ready()) return;
        clearTimeout(timer);
        resolve();
      };
      this.changed();
    });
    if (this.signal?.aborted) throw new ChatError("canceled", "the stream was canceled", 0, { cause: this.signal.reason });
  }

  /** Stops reading when the next chunk arrives. */
  close(): void {
    this.closed = true;
    this.signal?.removeEventListener("abort", this.aborted);
  }

  private async read(chunks: Chunks): Promise<void> {
    try {
      for await (const chunk of chunks) {
        if (this.closed) break;
        this.add(chunk);
        this.changed();
      }
    } catch (error) {
      this.failure = { error };
    }
    this.ended = true;
    this.changed();
  }

  private add(chunk: string): void {
    if (typeof chunk !== "string") throw new ChatError("invalid", "each chunk must be a string; decode bytes with a TextDecoderStream");
    const text = this.held + chunk;
    this.held = /[\ud800-\udbff]$/.test(text) ? text.slice(-1) : "";
    this.text += text.slice(0, text.length - this.held.length).replace(/\p{Surrogate}/gu, "\ufffd");
    if (this.text.length > 2 * textRunes) throw new ChatError("too_large", `the message is too long (limit: ${textRunes} characters)`);
  }
}
