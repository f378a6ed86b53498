/** Scheduled messages and reminders. */
import type { Client } from "./client.js";
import { ChatError, errorOf, type Code } from "./errors.js";
import type { HttpRequest } from "./http.js";
import { newID } from "./ids.js";
import { isPrivate } from "./message.js";

/** What happens when a scheduled item is due. */
export interface ScheduledContent {
  /** A message is sent in the user's name. A reminder only notifies the user. */
  kind: "message" | "reminder";
  /** The conversation. It is optional for a reminder. */
  conv?: string;
  /** The message to reply to, or to be reminded of. */
  target?: number;
  /** The text of the message, or the note of the reminder. It is not allowed in an encrypted conversation. */
  text?: string;
  /** Makes a reply appear only in its thread. */
  thread_only?: boolean;
  /** The media type of a message's text. */
  content_type?: string;
  /** The users whom a message mentions. */
  mentions?: string[];
  /** Mentions all members, or those who are connected. */
  everyone?: "all" | "here";
  /** A URL in a message's text for which the server adds a link preview. */
  preview?: string;
  /** The custom data of a message. */
  data?: Record<string, unknown>;
}

/** When an item is due: a Unix time in milliseconds, or a time such as `2027-03-28T09:00` in an IANA time zone. */
export type ScheduledTime = { due_ms: number } | { local_time: string; zone: string };

/** A scheduled message or a reminder, as the server stores it. */
export interface Scheduled extends ScheduledContent {
  /** Identifies the item among those of its user. */
  id: string;
  /** Increases with each change. */
  version: number;
  /** When it is due, in Unix milliseconds. */
  due_ms: number;
  /** A message that has `failed` and a reminder that is `due` stay listed until they are canceled or scheduled again. */
  state: "pending" | "sending" | "sent" | "failed" | "due" | "canceled";
  /** The sequence number of the message that was sent. */
  seq?: number;
  /** Why the message was not sent. */
  failure?: { code: Code; detail: string; reason?: string; args?: { limit?: number; until?: number; user?: string; text?: string } };
}

const retryAfter = 5000;

const call = <T>(client: Client, method: string, path: string, request?: HttpRequest): Promise<T> =>
  client.http(method, `/v1/scheduled${path}`, undefined, request);

function pathOf(id: string): string {
  if (!/^[\da-f-]{36}$/i.test(id)) throw new ChatError("invalid", "the ID of a scheduled message or reminder must be a UUID");
  return `/${id}`;
}

/** Keeps the text of an encrypted conversation on the device. */
function checked<T extends ScheduledContent>(item: T): T {
  if (isPrivate(item.conv ?? "") && (item.kind === "message" || item.text)) {
    throw errorOf({ code: "forbidden", message: "in an encrypted conversation, only a reminder with a target and no text can be scheduled" });
  }
  return item;
}

/** Schedules a message or a reminder. Pass an `id` from `newID` to make it safe to call this again after an error. */
export async function schedule(client: Client, item: ScheduledContent & ScheduledTime, id: string = newID()): Promise<Scheduled> {
  return call(client, "POST", "", { key: id, body: checked(item) });
}

/** Changes an item, which is then pending again. Rejects with `conflict` if it has changed since it was read, or is already being sent. */
export async function reschedule(client: Client, item: Scheduled, changes: Partial<ScheduledContent & ScheduledTime>): Promise<Scheduled> {
  const body = { ...item, ...("local_time" in changes && { due_ms: undefined }), ...changes };
  return call(client, "PUT", pathOf(item.id), { body: checked(body) });
}

/** Cancels an item, or dismisses one that has failed or is due. Rejects with `conflict` if the message is already being sent. */
export async function cancelScheduled(client: Client, id: string): Promise<void> {
  await call(client, "DELETE", pathOf(id));
}

/** Returns one item. One that was sent or canceled is returned without its content for eight days. */
export async function getScheduled(client: Client, id: string): Promise<Scheduled> {
  return call(client, "GET", pathOf(id));
}

/** Returns the items that have not been sent or canceled, earliest first. */
export async function listScheduled(client: Client): Promise<Scheduled[]> {
  const all: Scheduled[] = [];
  for (;;) {
    const { items, more } = await call<{ items: Scheduled[]; more: boolean }>(client, "GET", all.length ? `?after=${all.at(-1)!.id}` : "");
    all.push(...items);
    if (!more || !items.length) return all.sort((a, b) => a.due_ms - b.due_ms);
  }
}

/**
 * Calls `listener` with the result of {@link listScheduled} once the client is online, and whenever it may have changed, such as when a
 * reminder is due or a message has failed. Returns the function that ends the watch.
 */
export function watchScheduled(client: Client, listener: (items: Scheduled[]) => void): () => void {
  let following = false;
  let stale = false;
  let reading = false;
  let ended = false;
  let timer: ReturnType<typeof setTimeout> | undefined;

  async function read(): Promise<Scheduled[] | undefined> {
    try {
      if (!following) {
        following = true;
        await client.request({ type: "drafts", since: Number.MAX_SAFE_INTEGER, follow_scheduled: true });
      }
      return await listScheduled(client);
    } catch {
      following = false;
      if (!ended) timer = setTimeout(refresh, retryAfter);
      return undefined;
    }
  }

  async function refresh(): Promise<void> {
    stale = true;
    if (reading || ended || client.state.phase !== "online") return;
    clearTimeout(timer);
    stale = false;
    reading = true;
    const items = await read();
    reading = false;
    if (stale) void refresh();
    if (items && !ended) listener(items);
  }

  const ends = [
    client.on("frame", ({ type }) => type === "scheduled_changed" && refresh()),
    client.on("state", () => {
      following = false;
      void refresh();
    }),
  ];
  void refresh();
  return () => {
    ended = true;
    clearTimeout(timer);
    for (const end of ends) end();
  };
}
