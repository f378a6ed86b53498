// Plays the other participants' audio, and finds out who is speaking.
const measureEvery = 150; // ms
const speechLevel = 0.01; // RMS, or -40 dBFS; the sender's noise suppression keeps a silent room far below that
const holdTicks = 5; // bridges the pauses between words
/** Turns the levels of one participant's audio into a steady answer to whether they are speaking. */
export class SpeechDetector {
    #remaining = 0;
    get speaking() {
        return this.#remaining > 0;
    }
    /** Takes the latest samples, from -1 to 1. */
    measure(samples) {
        const level = Math.sqrt(samples.reduce((sum, sample) => sum + sample * sample, 0) / samples.length);
        this.#remaining = level >= speechLevel ? holdTicks : Math.max(0, this.#remaining - 1);
    }
}
/** The audio of one call. */
export class CallAudio {
    speaker;
    changed;
    /** Whether the browser refuses to play until the user has interacted with the page. */
    blocked = false;
    #context = new AudioContext();
    #voices = new Map();
    #samples = new Float32Array(4096); // more than half of the time between two measurements
    #timer = setInterval(() => this.#measure(), measureEvery);
    constructor(speaker, changed) {
        this.speaker = speaker;
        this.changed = changed;
    }
    /** Plays the tracks of `others` from now on, and measures those and the user's `own`. */
    follow(others, own) {
        const tracks = own ? [...others, own] : others;
        for (const [track, voice] of this.#voices) {
            if (tracks.includes(track))
                continue;
            voice.source.disconnect();
            if (voice.player)
                voice.player.srcObject = null;
            this.#voices.delete(track);
        }
        for (const track of tracks)
            if (!this.#voices.has(track))
                this.#add(track, track !== own);
    }
    isSpeaking(track) {
        return !!track && !!this.#voices.get(track)?.detector.speaking;
    }
    setSpeaker(speaker) {
        this.speaker = speaker;
        for (const { player } of this.#voices.values())
            if (player)
                this.#route(player);
    }
    /** Tries to play again. It succeeds in the handler of a click. */
    resume() {
        this.blocked = false;
        this.#context.resume().catch(() => { }); // only the sign of who is speaking depends on it
        for (const { player } of this.#voices.values())
            if (player)
                this.#play(player);
    }
    close() {
        clearInterval(this.#timer);
        this.follow([], undefined);
        void this.#context.close();
    }
    #add(track, audible) {
        const stream = new MediaStream([track]);
        const source = this.#context.createMediaStreamSource(stream);
        const analyser = new AnalyserNode(this.#context, { fftSize: this.#samples.length });
        source.connect(analyser);
        const player = audible ? Object.assign(new Audio(), { srcObject: stream }) : undefined;
        this.#voices.set(track, { source, analyser, detector: new SpeechDetector(), player });
        if (!player)
            return;
        this.#route(player);
        this.#play(player);
    }
    #route(player) {
        player.setSinkId?.(this.speaker).catch(() => { }); // an unplugged speaker leaves the sound where it is
    }
    #play(player) {
        player.play().catch((error) => {
            if (error.name !== "NotAllowedError")
                return; // the participant left before their audio began
            this.blocked = true;
            this.changed();
        });
    }
    #measure() {
        let changed = false;
        for (const { analyser, detector } of this.#voices.values()) {
            const before = detector.speaking;
            analyser.getFloatTimeDomainData(this.#samples);
            detector.measure(this.#samples);
            changed ||= detector.speaking !== before;
        }
        if (changed)
            this.changed();
    }
}
