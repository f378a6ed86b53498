import { Liveness, tickEvery } from "./liveness.js";
import { parseStatus, seatsMax } from "./status.js";
const cameraLayers = [{ rid: "s", scaleResolutionDownBy: 2, maxBitrate: 120_000 }, { rid: "l", maxBitrate: 600_000 }];
const screenLayers = [{ maxBitrate: 600_000 }];
// Redundant audio (RED) comes first, because it hides most packet loss. Leaving out the other codecs also keeps the offer small.
const codecs = { audio: ["audio/red", "audio/opus"], video: ["video/vp8", "video/rtx"] };
function preferredCodecs(kind) {
    const supported = RTCRtpReceiver.getCapabilities(kind)?.codecs ?? [];
    return codecs[kind].flatMap((type) => supported.filter(({ mimeType }) => mimeType.toLowerCase() === type));
}
/** Sends this device's tracks, and receives those of all seats. */
export class Connection {
    /** The received tracks, by seat. They exist from the start, and carry media while the seat's holder sends it. */
    seats = [];
    /** The screen that another participant shares. */
    screen;
    /** Resolves when the connection has failed or was closed. */
    closed;
    /** The call's epoch according to the answer, or undefined until there is one. */
    epoch;
    // The SFU has a public address, so the connection needs no STUN server, and the offer need not wait for candidates.
    #peer = new RTCPeerConnection({ bundlePolicy: "max-bundle" });
    #senders;
    #channel;
    #liveness = new Liveness();
    #watchdog;
    #resolveClosed;
    #announcement = "";
    constructor(events) {
        this.closed = new Promise((resolve) => (this.#resolveClosed = resolve));
        const preferred = { audio: preferredCodecs("audio"), video: preferredCodecs("video") };
        const slot = (kind, init) => {
            const transceiver = this.#peer.addTransceiver(kind, init);
            transceiver.setCodecPreferences?.(preferred[kind]); // Firefox has it since version 128
            return transceiver;
        };
        const sender = (kind, sendEncodings) => slot(kind, { direction: "sendonly", sendEncodings }).sender;
        const receiver = (kind) => slot(kind, { direction: "recvonly" }).receiver.track;
        this.#senders = { microphone: sender("audio"), camera: sender("video", cameraLayers), screen: sender("video", screenLayers) };
        for (let seat = 0; seat < seatsMax; seat++)
            this.seats.push({ audio: receiver("audio"), video: receiver("video") });
        this.screen = receiver("video");
        this.#channel = this.#peer.createDataChannel("status", { negotiated: true, id: 0 });
        this.#channel.binaryType = "arraybuffer";
        this.#channel.onopen = () => this.#announce();
        this.#channel.onclose = () => this.close();
        this.#channel.onmessage = ({ data }) => {
            const status = parseStatus(typeof data === "string" ? data : new TextDecoder().decode(data));
            if (!status)
                return;
            this.#liveness.heardStatus();
            events.status(status);
        };
        this.#peer.onconnectionstatechange = () => this.#peer.connectionState === "failed" && this.close();
    }
    /** Returns the connection's only offer. */
    async offer() {
        await this.#peer.setLocalDescription();
        return this.#peer.localDescription.sdp;
    }
    /** Connects to the host that has answered. */
    async accept({ sdp, epoch }) {
        if (this.#isClosed)
            return;
        this.epoch = epoch;
        this.#watchdog = setInterval(() => this.#check(), tickEvery);
        // Closing the connection leaves its pending operations unsettled.
        await Promise.race([this.#peer.setRemoteDescription({ type: "answer", sdp }), this.closed]);
    }
    /** Sends these tracks from now on, and tells the other participants. */
    send(tracks, muted) {
        if (this.#isClosed)
            return;
        for (const [source, sender] of Object.entries(this.#senders)) {
            sender.replaceTrack(tracks[source] ?? null).catch(() => this.close());
        }
        const announcement = JSON.stringify({ muted: muted || !tracks.microphone, camera: !!tracks.camera, screen: !!tracks.screen });
        if (announcement === this.#announcement)
            return;
        this.#announcement = announcement;
        this.#announce();
    }
    close() {
        clearInterval(this.#watchdog);
        this.#channel.onmessage = null;
        this.#peer.close();
        this.#resolveClosed();
    }
    get #isClosed() {
        return this.#peer.signalingState === "closed";
    }
    #announce() {
        if (this.#channel.readyState === "open")
            this.#channel.send(this.#announcement);
    }
    #check() {
        const verdict = this.#liveness.tick();
        if (verdict === "dead")
            this.close();
        if (verdict === "doubtful")
            this.#receivedBytes().then((bytes) => this.#liveness.counted(bytes), () => this.close());
    }
    async #receivedBytes() {
        let bytes = 0;
        (await this.#senders.microphone.getStats()).forEach((report) => {
            if (report.type === "candidate-pair")
                bytes += report.bytesReceived ?? 0;
        });
        return bytes;
    }
}
