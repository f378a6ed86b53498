import { ChatError, errorOf } from "./errors.js";
import { pauseAfter } from "./retry.js";
import { bytesOf, frameBytes } from "./socket.js";
const wiredMax = 60; // the server accepts 64 concurrent requests of most types
const callsMax = 10_000;
/** Tracks the pending requests other than sends. Each is retried until it gets a response or times out. */
export class Requests {
    write;
    within;
    calls = new Set();
    online = false;
    wired = 0;
    constructor(write, within) {
        this.write = write;
        this.within = within;
    }
    ask(request) {
        return new Promise((resolve, reject) => {
            if (this.calls.size >= callsMax)
                throw new ChatError("busy", `too many pending requests (limit: ${callsMax})`);
            const size = bytesOf(JSON.stringify(request), frameBytes);
            if (size > frameBytes - 64)
                throw new ChatError("too_large", "the request exceeds the size limit of 512 KiB");
            const late = () => this.drop(call, new ChatError("timeout", "the request timed out; it may still have taken effect"));
            const timer = setTimeout(late, this.within);
            const call = { request, wired: false, refusals: 0, timer, pause: undefined, resolve, reject };
            this.calls.add(call);
            this.fill();
        });
    }
    connected() {
        this.online = true;
        this.fill();
    }
    disconnected() {
        this.online = false;
        this.wired = 0;
        for (const call of this.calls)
            call.wired = false;
    }
    stop(error) {
        this.disconnected();
        for (const call of this.calls)
            this.drop(call, error);
    }
    /** Fails the requests that refer to a sequence number, which may identify a different entry after a restore. */
    restored() {
        const error = new ChatError("conflict", "the server was restored from a backup: reload the conversation");
        for (const call of this.calls)
            if (call.request["target"] || call.request["marks"])
                this.drop(call, error);
    }
    fill() {
        for (const call of this.calls) {
            if (!this.online || this.wired >= wiredMax)
                return;
            if (call.wired || call.pause !== undefined)
                continue;
            call.wired = true;
            this.wired++;
            this.write(call.request, (frame) => this.answered(call, frame));
        }
    }
    answered(call, frame) {
        this.wired--;
        call.wired = false;
        const error = frame.type === "error" ? errorOf(frame) : undefined;
        if (!this.calls.has(call)) {
            // The request has already timed out.
        }
        else if (!error) {
            this.drop(call);
            call.resolve(frame);
        }
        else if (error.retry && error.code !== "disk_full" && error.code !== "stale_key") {
            const again = () => {
                call.pause = undefined;
                this.fill();
            };
            call.pause = setTimeout(again, pauseAfter(error, call.refusals++));
        }
        else {
            this.drop(call, error);
        }
        this.fill();
    }
    drop(call, error) {
        this.calls.delete(call);
        clearTimeout(call.timer);
        clearTimeout(call.pause);
        if (error)
            call.reject(error);
    }
}
