import { ChatError } from "./errors.js";
import type { Frame } from "./protocol.js";
import { type Write } from "./socket.js";
type Request = {
    type: string;
} & Record<string, unknown>;
/** Tracks the pending requests other than sends. Each is retried until it gets a response or times out. */
export declare class Requests {
    private readonly write;
    private readonly within;
    private readonly calls;
    private online;
    private wired;
    constructor(write: Write, within: number);
    ask(request: Request): Promise<Frame>;
    connected(): void;
    disconnected(): void;
    stop(error: ChatError): void;
    /** Fails the requests that refer to a sequence number, which may identify a different entry after a restore. */
    restored(): void;
    private fill;
    private answered;
    private drop;
}
export {};
