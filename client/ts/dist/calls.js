import { ChatError, errorOf } from "./errors.js";
import { pauseAfter } from "./retry.js";
import { bytesOf, frameBytes } from "./socket.js";
const wiredMax = 60; // a node takes 64 of most kinds
const callsMax = 10_000;
/** Requests that are no messages: each is repeated until it has an answer, or its time is over. */
export class Calls {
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
    /** After a restore, the seq in a request may be another entry's. */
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
            // Its time was over.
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
