import { schemeAdvice } from "./address.js";
import { ChatError, codeOfClose, errorOf } from "./errors.js";
export const frameBytes = 512 * 1024; // the server's frame size limit
const frameObjects = 512;
const welcomeWithin = 10_000;
const pingAfter = 10_000; // idle time before a ping, in ms
const pongWithin = 5_000;
const encoder = new TextEncoder();
/** Returns the UTF-8 length of `text` if it could exceed `max`, and otherwise a cheap upper bound. */
export function bytesOf(text, max) {
    return text.length * 3 <= max ? text.length * 3 : encoder.encode(text).length;
}
/** One WebSocket connection to a node, from opening to closing. */
export class Connection {
    events;
    socket;
    queue = []; // serialized objects waiting to be written
    welcomed = false;
    over = false;
    timer;
    heard = 0;
    constructor(url, Class, hello, events) {
        this.events = events;
        this.timer = setTimeout(() => this.close(new ChatError("timeout", "the server did not respond in time")), welcomeWithin);
        const socket = (this.socket = new Class(url, ["chatnode.v1.json"]));
        socket.onopen = () => socket.send(JSON.stringify({ type: "hello", ref: 1, ...hello, version: 1 }));
        socket.onmessage = ({ data }) => this.read(data);
        socket.onerror = () => this.close(new ChatError("unavailable", `cannot connect to ${url}${schemeAdvice(url)}`));
        socket.onclose = ({ code, reason }) => this.close(new ChatError(codeOfClose(code), reason || "the connection was lost"));
    }
    /** Queues an object. Objects that are queued in the same task are batched into one frame. */
    send(object) {
        this.queue.push(object);
        if (this.queue.length === 1)
            queueMicrotask(() => this.flush());
    }
    /** Pings the node immediately, for example after the device wakes from sleep. */
    probe() {
        if (!this.welcomed || this.over)
            return;
        this.send('{"type":"ping"}');
        const asked = performance.now();
        clearTimeout(this.timer);
        this.timer = setTimeout(() => {
            if (this.heard < asked)
                this.close(new ChatError("unavailable", "the server did not respond in time"));
            else
                this.watch();
        }, pongWithin);
    }
    watch() {
        clearTimeout(this.timer);
        const idle = performance.now() - this.heard;
        if (idle >= pingAfter)
            this.probe();
        else
            this.timer = setTimeout(() => this.watch(), pingAfter - idle);
    }
    flush() {
        let batch = [];
        let bytes = 2;
        const write = () => {
            if (batch.length)
                this.socket.send(batch.length === 1 ? batch[0] : `[${batch.join(",")}]`);
            batch = [];
            bytes = 2;
        };
        const queue = this.queue.splice(0);
        if (this.over)
            return;
        for (const object of queue) {
            const size = bytesOf(object, 1024) + 1;
            if (batch.length === frameObjects || bytes + size > frameBytes)
                write();
            batch.push(object);
            bytes += size;
        }
        write();
    }
    read(data) {
        if (this.over)
            return;
        this.heard = performance.now();
        try {
            for (const frame of [JSON.parse(String(data))].flat()) {
                if (this.over)
                    return;
                if (typeof frame.type !== "string")
                    throw new TypeError("the server sent a frame without a type");
                this.take(frame);
            }
        }
        catch (cause) {
            // Application callbacks cannot throw here (see `tell`), so the frame must be malformed.
            this.close(new ChatError("unavailable", "cannot parse a frame from the server", 0, { cause }));
        }
    }
    take(frame) {
        if (frame.type === "bye" || (frame.type === "error" && !this.welcomed)) {
            this.close(errorOf(frame));
        }
        else if (frame.type === "welcome" && !this.welcomed) {
            this.welcomed = true;
            this.watch();
            this.events.welcome(frame);
        }
        else if (this.welcomed) {
            this.events.frame(frame);
        }
    }
    close(error) {
        if (this.over)
            return;
        this.flush(); // read positions and sign-outs are often queued just before closing
        this.over = true;
        clearTimeout(this.timer);
        try {
            this.socket.close(1000);
        }
        catch {
            // The socket was not open yet.
        }
        this.events.end(error);
    }
}
