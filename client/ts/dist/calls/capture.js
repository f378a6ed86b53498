// The microphone, the camera and the screen.
import { ChatError } from "../errors.js";
// Twelve cameras of this size fit in an ordinary connection. Text on a screen needs pixels more than frames.
const cameraFormat = { width: 640, height: 360, frameRate: 15 };
const screenFormat = { width: { max: 1920 }, height: { max: 1080 }, frameRate: { max: 10 } };
/** Returns an error that only the SDK raises. The README lists their reasons. */
export const localError = (reason, message, cause) => Object.assign(new ChatError("invalid", message, 0, { cause }), { reason });
/** Converts the browser's failure to open a source to an error whose reason says what the user can do. */
export function captureError(source, cause) {
    switch (cause?.name) {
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
export function requireSupport() {
    if (globalThis.isSecureContext === false)
        throw localError("insecure_context", "browsers allow calls only over HTTPS or on localhost");
    if (!globalThis.RTCPeerConnection || !navigator.mediaDevices)
        throw localError("calls_unsupported", "this browser lacks WebRTC, or has it turned off");
}
async function request(source, deviceId) {
    const devices = navigator.mediaDevices;
    const constraints = source === "microphone" ? { audio: { deviceId } } : { video: { deviceId, ...cameraFormat } };
    const stream = await (source === "screen" ? devices.getDisplayMedia({ video: screenFormat }) : devices.getUserMedia(constraints));
    const track = stream.getTracks()[0];
    if (source === "screen")
        track.contentHint = "detail";
    return track;
}
/** Opens a source, and asks the user for permission if necessary. */
export async function openSource(source, device) {
    try {
        return await request(source, device ? { exact: device } : undefined); // browsers may ignore a mere preference
    }
    catch (cause) {
        const error = captureError(source, cause);
        if (device && error.reason === `${source}_missing`)
            return openSource(source);
        throw error;
    }
}
/** Lists the connected devices. Browsers reveal them only after the user has allowed their use, and some never list speakers. */
export async function listDevices() {
    const all = await navigator.mediaDevices.enumerateDevices();
    const only = (kind) => all.filter((device) => device.kind === kind && device.deviceId);
    return { microphone: only("audioinput"), camera: only("videoinput"), speaker: "setSinkId" in HTMLMediaElement.prototype ? only("audiooutput") : [] };
}
/** Owns the tracks that this device sends. They outlive each connection. */
export class Capture {
    lost;
    tracks = {};
    #turns = { microphone: 0, camera: 0, screen: 0 }; // a permission prompt can outlast the wish that caused it
    #muted = false;
    /** `lost` is called when a device is unplugged, or when the user stops sharing with the browser's own button. */
    constructor(lost) {
        this.lost = lost;
    }
    get muted() {
        return this.#muted;
    }
    set muted(muted) {
        this.#muted = muted;
        if (this.tracks.microphone)
            this.tracks.microphone.enabled = !muted;
    }
    /** Opens a source in place of its current track. Phones cannot open two devices of a kind, so that track is stopped first. */
    async open(source, device) {
        this.close(source);
        const turn = this.#turns[source];
        const track = await openSource(source, device);
        if (turn !== this.#turns[source])
            return track.stop();
        track.enabled = source !== "microphone" || !this.#muted;
        track.onended = () => {
            this.close(source);
            this.lost(source);
        };
        this.tracks[source] = track;
    }
    /** Releases a source, which turns off its indicator light. */
    close(source) {
        this.#turns[source]++;
        this.tracks[source]?.stop();
        delete this.tracks[source];
    }
}
