import { ChatError, errorOf } from "./errors.js";
import type { Frame } from "./protocol.js";
import { pauseAfter, type Timer } from "./retry.js";
import { bytesOf, frameBytes, type Write } from "./socket.js";

type Request = { type: string } & Record<string, unknown>;

interface Call {
  request: Request;
  wired: boolean;
  refusals: number;
  timer: Timer; // ends the wait for an answer
  pause: Timer;
  resolve(frame: Frame): void;
  reject(error: ChatError): void;
}

const wiredMax = 60; // a node takes 64 of most kinds
const callsMax = 10_000;

/** Requests that are no messages: each is repeated until it has an answer, or its time is over. */
export class Calls {
  private readonly calls = new Set<Call>();
  private online = false;
  private wired = 0;

  constructor(
    private readonly write: Write,
    private readonly within: number, // ms
  ) {}

  ask(request: Request): Promise<Frame> {
    return new Promise((resolve, reject) => {
      if (this.calls.size >= callsMax) throw new ChatError("busy", `too many pending requests (limit: ${callsMax})`);
      const size = bytesOf(JSON.stringify(request), frameBytes);
      if (size > frameBytes - 64) throw new ChatError("too_large", "the request exceeds the size limit of 512 KiB");
      const late = () => this.drop(call, new ChatError("timeout", "the request timed out; it may still have taken effect"));
      const timer = setTimeout(late, this.within);
      const call: Call = { request, wired: false, refusals: 0, timer, pause: undefined, resolve, reject };
      this.calls.add(call);
      this.fill();
    });
  }

  connected(): void {
    this.online = true;
    this.fill();
  }

  disconnected(): void {
    this.online = false;
    this.wired = 0;
    for (const call of this.calls) call.wired = false;
  }

  stop(error: ChatError): void {
    this.disconnected();
    for (const call of this.calls) this.drop(call, error);
  }

  /** After a restore, the seq in a request may be another entry's. */
  restored(): void {
    const error = new ChatError("conflict", "the server was restored from a backup: reload the conversation");
    for (const call of this.calls) if (call.request["target"] || call.request["marks"]) this.drop(call, error);
  }

  private fill(): void {
    for (const call of this.calls) {
      if (!this.online || this.wired >= wiredMax) return;
      if (call.wired || call.pause !== undefined) continue;
      call.wired = true;
      this.wired++;
      this.write(call.request, (frame) => this.answered(call, frame));
    }
  }

  private answered(call: Call, frame: Frame): void {
    this.wired--;
    call.wired = false;
    const error = frame.type === "error" ? errorOf(frame) : undefined;
    if (!this.calls.has(call)) {
      // Its time was over.
    } else if (!error) {
      this.drop(call);
      call.resolve(frame);
    } else if (error.retry && error.code !== "disk_full" && error.code !== "stale_key") {
      const again = () => {
        call.pause = undefined;
        this.fill();
      };
      call.pause = setTimeout(again, pauseAfter(error, call.refusals++));
    } else {
      this.drop(call, error);
    }
    this.fill();
  }

  private drop(call: Call, error?: ChatError): void {
    this.calls.delete(call);
    clearTimeout(call.timer);
    clearTimeout(call.pause);
    if (error) call.reject(error);
  }
}
