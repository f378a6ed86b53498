import type { Entry } from "../protocol.js";
import type { ChangeType } from "./changes.js";
import { type Requester } from "./request.js";
/** The settings of a cluster webhook. */
export interface WebhookSettings {
    /** The endpoint. It must use https, unless its address is within the server's `push.allow` setting. */
    url: string;
    /** The types of entries to send. The default is all types. */
    types?: ChangeType[];
    /** The number of concurrent requests, at most 16. The default is 4. */
    lanes?: number;
    /** The maximum number of events per request, at most 1,000. Without it, each request has one event instead of an array. */
    max_batch?: number;
}
/** The status of a cluster webhook. Only full administrators see its `url`. */
export interface Webhook extends Partial<WebhookSettings> {
    name: string;
    host: string;
    state: "active" | "failing" | "stopped";
    /** The entries that were not delivered or filtered out yet, and the age of the oldest. Absent if part of the cluster is unavailable. */
    backlog?: {
        entries: number;
        lag_ms: number;
    };
    /** The lanes that cannot deliver. A stopped lane does not retry until the webhook is resumed. `event` is its oldest failing event. */
    failures: {
        lane: number;
        stopped: boolean;
        since_ms: number;
        error: string;
        event?: string;
    }[];
    /** When the previous secret stops signing requests. */
    old_secret_expires_ms?: number;
}
/** One CloudEvent of a cluster webhook. An event may be delivered more than once; `source` and `id` together identify it. */
export interface WebhookEvent {
    specversion: "1.0";
    source: string;
    id: string;
    type: `chatnode.entry.${ChangeType}`;
    time: string;
    datacontenttype: "application/json";
    data: Entry & {
        conv: string;
    };
}
/** Replaces a {@link WebhookEvent} that was too large for the receiver. Read the entry from its conversation. */
export interface WebhookReference extends Omit<WebhookEvent, "type" | "data"> {
    type: "chatnode.entry.reference";
    data: {
        conv: string;
        seq: number;
        msg_no: number;
        time: number;
        sender: string;
        type: "reference";
        entry_type: ChangeType;
    };
}
/** Cluster webhooks, which post the change stream to an endpoint. They require an administrator. See docs/guides/change-stream.md. */
export declare class Webhooks {
    private readonly api;
    constructor(api: Requester);
    /**
     * Creates a webhook that receives the entries committed from now on, and returns its signing secret. If the webhook exists, it changes
     * only the given settings, and returns undefined. If the response with the secret was lost, call {@link rotateSecret}.
     */
    put(name: string, settings: WebhookSettings): Promise<string | undefined>;
    /** Returns all webhooks, sorted by name. */
    list(): Promise<Webhook[]>;
    /** Deletes a webhook. It succeeds if there is none. */
    delete(name: string): Promise<void>;
    /** Returns a new secret for a webhook. For `overlap` milliseconds, a day by default, requests are also signed with the previous secret. */
    rotateSecret(name: string, { overlap }?: {
        overlap?: number;
    }): Promise<string>;
    /** Restarts the lanes of a webhook, including those that have stopped. With `skipBacklog`, the undelivered entries are never sent. */
    resume(name: string, { skipBacklog }?: {
        skipBacklog?: boolean;
    }): Promise<void>;
    /** Resumes a webhook without ever sending the `event` of one of its failures. It fails with `conflict` if the event no longer blocks it. */
    skipEvent(name: string, event: string): Promise<void>;
}
