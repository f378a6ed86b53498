// One WebRTC connection to the server's forwarding unit (SFU). It is never renegotiated: its offer has a slot for everything that a call can
// carry, and a new connection replaces it after any failure. service/calls/sfu relies on the order of the slots.
import type { Source } from "./capture.js";
import { Liveness, tickEvery } from "./liveness.js";
import { parseStatus, seatsMax, type Status } from "./status.js";

/** What a connection reports to its call. */
export interface ConnectionEvents {
  /** The SFU has sent its status, which it does after each change and once a second. */
  status(status: Status): void;
}

const cameraLayers = [{ rid: "s", scaleResolutionDownBy: 2, maxBitrate: 120_000 }, { rid: "l", maxBitrate: 600_000 }];
const screenLayers = [{ maxBitrate: 600_000 }];

// Redundant audio (RED) comes first, because it hides most packet loss. Leaving out the other codecs also keeps the offer small.
const codecs = { audio: ["audio/red", "audio/opus"], video: ["video/vp8", "video/rtx"] };

function preferredCodecs(kind: "audio" | "video") {
  const supported = RTCRtpReceiver.getCapabilities(kind)?.codecs ?? [];
  return codecs[kind].flatMap((type) => supported.filter(({ mimeType }) => mimeType.toLowerCase() === type));
}

/** Sends this device's tracks, and receives those of all seats. */
export class Connection {
  /** The received tracks, by seat. They exist from the start, and carry media while the seat's holder sends it. */
  readonly seats: { audio: MediaStreamTrack; video: MediaStreamTrack }[] = [];
  /** The screen that another participant shares. */
  readonly screen: MediaStreamTrack;
  /** Resolves when the connection has failed or was closed. */
  readonly closed: Promise<void>;
  /** The call's epoch according to the answer, or undefined until there is one. */
  epoch: number | undefined;

  // The SFU has a public address, so the connection needs no STUN server, and the offer need not wait for candidates.
  readonly #peer = new RTCPeerConnection({ bundlePolicy: "max-bundle" });
  readonly #senders: Record<Source, RTCRtpSender>;
  readonly #channel: RTCDataChannel;
  readonly #liveness = new Liveness();
  #watchdog: ReturnType<typeof setInterval> | undefined;
  #resolveClosed!: () => void;
  #announcement = "";

  constructor(events: ConnectionEvents) {
    this.closed = new Promise((resolve) => (this.#resolveClosed = resolve));
    const preferred = { audio: preferredCodecs("audio"), video: preferredCodecs("video") };
    const slot = (kind: "audio" | "video", init: RTCRtpTransceiverInit) => {
      const transceiver = this.#peer.addTransceiver(kind, init);
      transceiver.setCodecPreferences?.(preferred[kind]); // Firefox has it since version 128
      return transceiver;
    };
    const sender = (kind: "audio" | "video", sendEncodings?: RTCRtpEncodingParameters[]) => slot(kind, { direction: "sendonly", sendEncodings }).sender;
    const receiver = (kind: "audio" | "video") => slot(kind, { direction: "recvonly" }).receiver.track;
    this.#senders = { microphone: sender("audio"), camera: sender("video", cameraLayers), screen: sender("video", screenLayers) };
    for (let seat = 0; seat < seatsMax; seat++) this.seats.push({ audio: receiver("audio"), video: receiver("video") });
    this.screen = receiver("video");

    this.#channel = this.#peer.createDataChannel("status", { negotiated: true, id: 0 });
    this.#channel.binaryType = "arraybuffer";
    this.#channel.onopen = () => this.#announce();
    this.#channel.onclose = () => this.close();
    this.#channel.onmessage = ({ data }: MessageEvent<string | ArrayBuffer>) => {
      const status = parseStatus(typeof data === "string" ? data : new TextDecoder().decode(data));
      if (!status) return;
      this.#liveness.heardStatus();
      events.status(status);
    };
    this.#peer.onconnectionstatechange = () => this.#peer.connectionState === "failed" && this.close();
  }

  /** Returns the connection's only offer. */
  async offer(): Promise<string> {
    await this.#peer.setLocalDescription();
    return this.#peer.localDescription!.sdp;
  }

  /** Connects to the host that has answered. */
  async accept({ sdp, epoch }: { sdp: string; epoch: number }): Promise<void> {
    if (this.#isClosed) return;
    this.epoch = epoch;
    this.#watchdog = setInterval(() => this.#check(), tickEvery);
    // Closing the connection leaves its pending operations unsettled.
    await Promise.race([this.#peer.setRemoteDescription({ type: "answer", sdp }), this.closed]);
  }

  /** Sends these tracks from now on, and tells the other participants. */
  send(tracks: Partial<Record<Source, MediaStreamTrack>>, muted: boolean): void {
    if (this.#isClosed) return;
    for (const [source, sender] of Object.entries(this.#senders)) {
      sender.replaceTrack(tracks[source as Source] ?? null).catch(() => this.close());
    }
    const announcement = JSON.stringify({ muted: muted || !tracks.microphone, camera: !!tracks.camera, screen: !!tracks.screen });
    if (announcement === this.#announcement) return;
    this.#announcement = announcement;
    this.#announce();
  }

  close(): void {
    clearInterval(this.#watchdog);
    this.#channel.onmessage = null;
    this.#peer.close();
    this.#resolveClosed();
  }

  get #isClosed(): boolean {
    return this.#peer.signalingState === "closed";
  }

  #announce(): void {
    if (this.#channel.readyState === "open") this.#channel.send(this.#announcement);
  }

  #check(): void {
    const verdict = this.#liveness.tick();
    if (verdict === "dead") this.close();
    if (verdict === "doubtful") this.#receivedBytes().then((bytes) => this.#liveness.counted(bytes), () => this.close());
  }

  async #receivedBytes(): Promise<number> {
    let bytes = 0;
    (await this.#senders.microphone.getStats()).forEach((report: RTCIceCandidatePairStats) => {
      if (report.type === "candidate-pair") bytes += report.bytesReceived ?? 0;
    });
    return bytes;
  }
}
