import type { Client } from "../client.js";
import { asChatError, ChatError } from "../errors.js";
import { jitter } from "../retry.js";
import { inboxWith } from "../state/inbox.js";
import { Observable } from "../state/observable.js";
import { CallAudio } from "./audio.js";
import { Capture, localError, requireSupport, type DeviceChoice, type DeviceKind, type Source } from "./capture.js";
import { Connection } from "./connection.js";
import { abandonSeat, leaveSeat, pause, sendOffer, takeSeat, type Seat } from "./signaling.js";
import { isOver, videoOf, type CallState, type Participant } from "./state.js";
import type { Status } from "./status.js";

/** The options of {@link joinCall}. */
export interface JoinOptions {
  /** The ID of the call to join. If that call has ended, no new one is started. Set it to answer. */
  call?: number;
  /** Turns the camera on. If that fails, the user joins without it. */
  video?: boolean;
  /** Joins with the microphone muted. */
  muted?: boolean;
  /** Moves the user's seat from another device to this one. Otherwise that case fails with the reason `call_answered_elsewhere`. */
  takeOver?: boolean;
  /** The devices to use. */
  devices?: DeviceChoice;
}

const outageMax = 45_000; // ms without media; the server has freed the seat well before that

const unreachable = (cause?: unknown) =>
  localError("media_unreachable", "cannot reach the server's media port over UDP or TCP: check the firewall and calls.advertise", cause);

/**
 * Starts a call in a conversation, or joins the one that is in progress. It returns immediately, asks for the microphone, and reports its
 * progress and any failure through its state. The other participants' audio plays by itself.
 *
 * @example
 * ```ts
 * const call = joinCall(chat, "tea");
 * call.subscribe(() => console.log(call.getSnapshot().phase));
 * hangUpButton.onclick = () => call.leave();
 * ```
 */
export const joinCall = (client: Client, conv: string, options: JoinOptions = {}): JoinedCall => new JoinedCall(client, conv, options);

/** This device's part in a call. It reconnects after any failure, and leaves when the page or the client is closed. */
export class JoinedCall {
  readonly #changes = new Observable();
  readonly #capture = new Capture((source) => this.#sourceLost(source));
  readonly #devices: DeviceChoice;
  readonly #stops: (() => void)[] = [];
  #phase: CallState["phase"] = "preparing";
  #error: ChatError | undefined;
  #obstacle: ChatError | undefined; // why the latest attempt to connect has failed, until one succeeds
  #snapshot: CallState | undefined;
  #seat: Seat | undefined;
  #audio: CallAudio | undefined;
  #connection: Connection | undefined;
  #status: Status | undefined; // the latest of the current connection
  #left: Promise<void> = Promise.resolve();

  /** @internal Use {@link joinCall}. */
  constructor(
    private readonly client: Client,
    /** The ID of the conversation. */
    readonly conv: string,
    options: JoinOptions,
  ) {
    this.#devices = { ...options.devices };
    this.#capture.muted = !!options.muted;
    const pageHidden = () => {
      if (this.#seat) abandonSeat(client, conv, this.#seat);
      this.#end(); // the page may come back from the back/forward cache
    };
    globalThis.addEventListener?.("pagehide", pageHidden);
    this.#stops.push(() => globalThis.removeEventListener?.("pagehide", pageHidden));
    this.#stops.push(client.on("state", ({ phase }) => phase === "closed" && this.#end()));
    this.#run(options).catch((cause) => this.#end(asChatError(cause, "internal", "the call failed")));
  }

  /** Returns the current state. The result is the same object until the call changes. */
  readonly getSnapshot = (): CallState => (this.#snapshot ??= this.#describe());

  /** Calls `listener` after every change, and returns a function that removes it. */
  readonly subscribe = (listener: () => void): (() => void) => this.#changes.listen(listener);

  /** Turns the microphone off or on. Turning it on also retries a microphone that has failed. */
  setMuted(muted: boolean): void {
    this.#capture.muted = muted;
    this.#sendTracks();
    const failed = this.#phase !== "preparing" && !this.#capture.tracks.microphone;
    if (failed && !muted) void this.#open("microphone");
  }

  /** Turns the camera on or off. A failure becomes the state's `error`. */
  async setCamera(on: boolean): Promise<void> {
    return on ? this.#open("camera") : this.#close("camera");
  }

  /** Starts or stops sharing a screen, which replaces anybody else's. Browsers allow the start only in the handler of a click. */
  async setSharing(on: boolean): Promise<void> {
    return on ? this.#open("screen") : this.#close("screen");
  }

  /** Switches to another device. An empty ID selects the system's default. */
  async setDevice(kind: DeviceKind, id: string): Promise<void> {
    this.#devices[kind] = id;
    if (kind === "speaker") this.#audio?.setSpeaker(id);
    else if (kind === "microphone" || this.#capture.tracks.camera) await this.#open(kind);
  }

  /** Starts the sound after `audioBlocked`. */
  resumeAudio(): void {
    this.#audio?.resume();
    this.#changed();
  }

  /** Releases the devices at once, and resolves when the server has been told or could not be reached. */
  leave(): Promise<void> {
    this.#end();
    return this.#left;
  }

  #hasEnded(): boolean {
    return this.#phase === "ended";
  }

  async #run({ call, video, takeOver }: JoinOptions): Promise<void> {
    requireSupport();
    await this.#capture.open("microphone", this.#devices.microphone);
    if (video) await this.#open("camera");
    if (this.#hasEnded()) return;
    this.#audio = new CallAudio(this.#devices.speaker ?? "", () => this.#changed());
    this.#phase = "connecting";
    this.#changed();

    this.#seat = await takeSeat(this.client, this.conv, { call, video, take_over: takeOver }, () => !this.#hasEnded());
    if (this.#hasEnded()) return this.#freeSeat();
    this.#changed();
    this.#stops.push(inboxWith(this.client, this.conv).subscribe(() => this.#followRow()));
    this.#followRow();
    await this.#stayConnected(this.#seat);
  }

  /** Makes one offer after another, until the call ends or the server rejects the seat. */
  async #stayConnected(seat: Seat): Promise<void> {
    let lastMedia = performance.now();
    for (let failures = 0; !this.#hasEnded(); ) {
      const worked = await this.#connectOnce(seat);
      if (worked) [lastMedia, failures] = [performance.now(), 0];
      if (performance.now() - lastMedia > outageMax) throw this.#cause() ?? localError("media_lost", "the connection was lost");
      if (!worked) await pause(jitter(Math.min(failures++, 2)));
    }
  }

  /** Lasts as long as one connection, and returns whether that ever carried media. */
  async #connectOnce(seat: Seat): Promise<boolean> {
    const connection = new Connection({ status: (status) => this.#takeStatus(status) });
    this.#connection = connection;
    this.#sendTracks();
    try {
      const answer = await sendOffer(this.client, this.conv, seat, await connection.offer());
      await connection.accept(answer);
      this.#followRow(); // the call may have moved while the answer was on its way
      await connection.closed;
      const moved = this.#seat!.call.epoch > answer.epoch;
      if (this.#phase === "connecting" && !moved) this.#noteObstacle(unreachable());
    } catch (error) {
      if (!(error instanceof ChatError && error.retry)) throw error;
      this.#noteObstacle(error);
    } finally {
      connection.close();
    }
    const worked = this.#phase === "connected";
    if (worked) this.#phase = "reconnecting";
    this.#connection = this.#status = undefined;
    this.#changed();
    return worked;
  }

  #noteObstacle(error: ChatError): void {
    const known = this.#obstacle;
    // The same problem stays the same object, so that the user can dismiss it. A rate limit is only a result of the retries.
    const repeated = known?.code === error.code && known.reason === error.reason;
    if (!known || !(repeated || error.code === "rate_limited")) this.#obstacle = error;
  }

  /** Returns why the call has no media. While it reconnects, an error without a reason says no more than that the connection is lost. */
  #cause(): ChatError | undefined {
    return this.#phase === "connecting" || this.#obstacle?.reason ? this.#obstacle : undefined;
  }

  #takeStatus(status: Status): void {
    const before = this.#status;
    if (JSON.stringify(status) === JSON.stringify(before)) return;
    this.#status = status;
    this.#phase = "connected";
    this.#obstacle = undefined;
    const own = this.#seat!.seat;
    const screenTaken = before?.screen === own && status.screen >= 0 && status.screen !== own;
    if (screenTaken) this.#close("screen");
    this.#changed();
  }

  #followRow(): void {
    const [seat, row] = [this.#seat!, inboxWith(this.client, this.conv).row(this.conv)];
    if (!row || this.#hasEnded()) return;
    if (isOver(seat.call.id, row)) return this.#end(new ChatError("not_found", "the call has ended"), true);
    // A row without this seat may predate the join. If the seat is really lost, the host closes its media and rejects the next offer.
    const { call } = row;
    const hasSeat = call?.id === seat.call.id && call.seats.some((one) => one.seat === seat.seat && one.user === this.client.user);
    if (!hasSeat) return;
    if (call.epoch > (this.#connection?.epoch ?? Infinity)) this.#connection!.close();
    if (call === seat.call) return;
    seat.call = call;
    this.#changed();
  }

  async #open(source: Source): Promise<void> {
    if (this.#hasEnded()) return;
    let failure: ChatError | undefined;
    await this.#capture.open(source, source === "screen" ? undefined : this.#devices[source]).catch((error: ChatError) => (failure = error));
    if (this.#hasEnded()) return;
    if (isCanceledPicker(failure)) failure = undefined;
    if (failure || this.#error?.reason?.startsWith(source)) this.#error = failure;
    this.#sendTracks();
  }

  #close(source: Source): void {
    this.#capture.close(source);
    this.#sendTracks();
  }

  /** After a headset is unplugged, the call continues with the default microphone. Another camera might show what the user does not expect. */
  #sourceLost(source: Source): void {
    this.#sendTracks();
    if (source === "microphone") void this.#open(source);
  }

  #sendTracks(): void {
    this.#connection?.send(this.#capture.tracks, this.#capture.muted);
    this.#changed();
  }

  /** `over` says that the call has ended for everybody. */
  #end(error?: ChatError, over = error?.reason === "call_ended"): void {
    if (this.#hasEnded()) return;
    const hadSeat = !!this.#seat;
    // The server frees a seat that has no media, which may end the call. Neither may hide why there was none.
    if (over && hadSeat) error = this.#cause();
    else if (error?.reason === "call_seat_lost") error = this.#cause() ?? error;
    this.#phase = "ended";
    this.#error = error;
    for (const stop of this.#stops.splice(0)) stop();
    for (const source of ["microphone", "camera", "screen"] as const) this.#capture.close(source);
    this.#connection?.close();
    this.#audio?.close();
    this.#audio = undefined;
    if (!over) this.#freeSeat();
    this.#changed();
  }

  #freeSeat(): void {
    if (this.#seat) this.#left = leaveSeat(this.client, this.conv, this.#seat).catch(() => {}); // the server also frees a silent seat
  }

  #changed(): void {
    const others = this.#status?.seats.filter(({ seat }) => seat !== this.#seat?.seat) ?? [];
    this.#audio?.follow(others.map(({ seat }) => this.#connection!.seats[seat]!.audio), this.#capture.tracks.microphone);
    this.#snapshot = undefined;
    this.#changes.changed();
  }

  #describe(): CallState {
    const { tracks } = this.#capture;
    const [seat, status] = [this.#seat, this.#status];
    const muted = this.#capture.muted || (this.#phase !== "preparing" && !tracks.microphone);
    const video = seat && status && videoOf(status, seat.seat);
    const seats = seat && !this.#hasEnded() ? seat.call.seats : [];

    const participants = seats.map(({ seat: n, user }): Participant => {
      const self = n === seat!.seat;
      const reported = status?.seats.find((one) => one.seat === n);
      const received = this.#connection?.seats[n];
      const speaking = !!this.#audio?.isSpeaking(self ? tracks.microphone : received?.audio);
      const camera = self ? tracks.camera : video?.cameras.includes(n) ? received?.video : undefined;
      const silent = self ? muted : !!reported?.muted;
      return { user, self, connected: !!reported, muted: silent, speaking: speaking && !silent, camera };
    });
    const sharer = seats.find((one) => one.seat === status?.screen);
    const shared = sharer?.seat === seat?.seat ? tracks.screen : video?.screen ? this.#connection?.screen : undefined;
    return {
      phase: this.#phase,
      call: seat?.call,
      participants,
      screen: sharer && { user: sharer.user, track: shared },
      muted,
      camera: !!tracks.camera,
      sharing: !!tracks.screen,
      videoPaused: !!video?.paused,
      audioBlocked: !!this.#audio?.blocked,
      error: this.#obstacle?.reason && !this.#hasEnded() ? this.#obstacle : this.#error, // other obstacles are usually brief
    };
  }
}

/** Browsers report a closed screen picker as a denial. Chromium's message distinguishes a denial by the operating system. */
function isCanceledPicker(error: ChatError | undefined): boolean {
  return error?.reason === "screen_denied" && !/system/i.test((error.cause as Error).message);
}
