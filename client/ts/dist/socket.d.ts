import { ChatError } from "./errors.js";
import type { Frame, Welcome } from "./protocol.js";
/** The subset of the standard WebSocket interface that the SDK uses. Browsers and the `ws` package both implement it. */
export interface Socket {
    onopen: ((event: any) => void) | null;
    onmessage: ((event: any) => void) | null;
    onclose: ((event: any) => void) | null;
    onerror: ((event: any) => void) | null;
    send(data: string): void;
    close(code?: number): void;
}
/** Sends an object on the current connection, and passes the response to `answer`. */
export type Write = (object: {
    type: string;
} & Record<string, unknown>, answer: (frame: Frame) => void) => void;
/** A WebSocket constructor, for the `WebSocket` option of `connect`. */
export type SocketClass = new (url: string, protocols?: string[]) => Socket;
export declare const frameBytes: number;
/** Returns the UTF-8 length of `text` if it could exceed `max`, and otherwise a cheap upper bound. */
export declare function bytesOf(text: string, max: number): number;
export interface ConnectionEvents {
    welcome(hello: Welcome): void;
    frame(frame: Frame): void;
    /** Called once when the connection closes. No events follow it. */
    end(error: ChatError): void;
}
/** One WebSocket connection to a node, from opening to closing. */
export declare class Connection {
    private readonly events;
    private readonly socket;
    private queue;
    private welcomed;
    private over;
    private timer;
    private heard;
    constructor(url: string, Class: SocketClass, hello: object, events: ConnectionEvents);
    /** Queues an object. Objects that are queued in the same task are batched into one frame. */
    send(object: string): void;
    /** Pings the node immediately, for example after the device wakes from sleep. */
    probe(): void;
    private watch;
    private flush;
    private read;
    private take;
    close(error: ChatError): void;
}
