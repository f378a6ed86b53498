// The microphone, the camera and the screen.
import { ChatError } from "../errors.js";

/** A kind of device that the user can choose. */
export type DeviceKind = "microphone" | "camera" | "speaker";

/** The IDs of devices from {@link listDevices}. The system's default replaces a device that is omitted or not connected. */
export type DeviceChoice = Partial<Record<DeviceKind, string>>;

/** What a participant can send. */
export type Source = "microphone" | "camera" | "screen";

// Twelve cameras of this size fit in an ordinary connection. Text on a screen needs pixels more than frames.
const cameraFormat = { width: 640, height: 360, frameRate: 15 };
const screenFormat = { width: { max: 1920 }, height: { max: 1080 }, frameRate: { max: 10 } };

/** Returns an error that only the SDK raises. The README lists their reasons. */
export const localError = (reason: string, message: string, cause?: unknown): ChatError =>
  Object.assign(new ChatError("invalid", message, 0, { cause }), { reason });

/** Converts the browser's failure to open a source to an error whose reason says what the user can do. */
export function captureError(source: Source, cause: unknown): ChatError {
  switch ((cause as Error | undefined)?.name) {
    case "NotAllowedError":
    case "SecurityError":
      return localError(`${source}_denied`, `access to the ${source} is denied: allow it in the settings of the browser and the system`, cause);
    case "NotFoundError":
    case "OverconstrainedError":
      return localError(`${source}_missing`, `no ${source} was found: connect one`, cause);
    default:
      return localError(`${source}_failed`, `the ${source} did not start: close other programs that use it`, cause);
  }
}

/** Throws unless this page can make calls. */
export function requireSupport(): void {
  if (globalThis.isSecureContext === false) throw localError("insecure_context", "browsers allow calls only over HTTPS or on localhost");
  if (!globalThis.RTCPeerConnection || !navigator.mediaDevices) throw localError("calls_unsupported", "this browser lacks WebRTC, or has it turned off");
}

async function request(source: Source, deviceId?: ConstrainDOMString): Promise<MediaStreamTrack> {
  const devices = navigator.mediaDevices;
  const constraints = source === "microphone" ? { audio: { deviceId } } : { video: { deviceId, ...cameraFormat } };
  const stream = await (source === "screen" ? devices.getDisplayMedia({ video: screenFormat }) : devices.getUserMedia(constraints));
  const track = stream.getTracks()[0]!;
  if (source === "screen") track.contentHint = "detail";
  return track;
}

/** Opens a source, and asks the user for permission if necessary. */
export async function openSource(source: Source, device?: string): Promise<MediaStreamTrack> {
  try {
    return await request(source, device ? { exact: device } : undefined); // browsers may ignore a mere preference
  } catch (cause) {
    const error = captureError(source, cause);
    if (device && error.reason === `${source}_missing`) return openSource(source);
    throw error;
  }
}

/** Lists the connected devices. Browsers reveal them only after the user has allowed their use, and some never list speakers. */
export async function listDevices(): Promise<Record<DeviceKind, MediaDeviceInfo[]>> {
  const all = await navigator.mediaDevices.enumerateDevices();
  const only = (kind: MediaDeviceKind) => all.filter((device) => device.kind === kind && device.deviceId);
  return { microphone: only("audioinput"), camera: only("videoinput"), speaker: "setSinkId" in HTMLMediaElement.prototype ? only("audiooutput") : [] };
}

/** Owns the tracks that this device sends. They outlive each connection. */
export class Capture {
  readonly tracks: Partial<Record<Source, MediaStreamTrack>> = {};
  readonly #turns = { microphone: 0, camera: 0, screen: 0 }; // a permission prompt can outlast the wish that caused it
  #muted = false;

  /** `lost` is called when a device is unplugged, or when the user stops sharing with the browser's own button. */
  constructor(private readonly lost: (source: Source) => void) {}

  get muted(): boolean {
    return this.#muted;
  }

  set muted(muted: boolean) {
    this.#muted = muted;
    if (this.tracks.microphone) this.tracks.microphone.enabled = !muted;
  }

  /** Opens a source in place of its current track. Phones cannot open two devices of a kind, so that track is stopped first. */
  async open(source: Source, device?: string): Promise<void> {
    this.close(source);
    const turn = this.#turns[source];
    const track = await openSource(source, device);
    if (turn !== this.#turns[source]) return track.stop();
    track.enabled = source !== "microphone" || !this.#muted;
    track.onended = () => {
      this.close(source);
      this.lost(source);
    };
    this.tracks[source] = track;
  }

  /** Releases a source, which turns off its indicator light. */
  close(source: Source): void {
    this.#turns[source]++;
    this.tracks[source]?.stop();
    delete this.tracks[source];
  }
}
