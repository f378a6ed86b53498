/** Turns the levels of one participant's audio into a steady answer to whether they are speaking. */
export declare class SpeechDetector {
    #private;
    get speaking(): boolean;
    /** Takes the latest samples, from -1 to 1. */
    measure(samples: Float32Array): void;
}
/** The audio of one call. */
export declare class CallAudio {
    #private;
    private speaker;
    private readonly changed;
    /** Whether the browser refuses to play until the user has interacted with the page. */
    blocked: boolean;
    constructor(speaker: string, changed: () => void);
    /** Plays the tracks of `others` from now on, and measures those and the user's `own`. */
    follow(others: MediaStreamTrack[], own: MediaStreamTrack | undefined): void;
    isSpeaking(track: MediaStreamTrack | undefined): boolean;
    setSpeaker(speaker: string): void;
    /** Tries to play again. It succeeds in the handler of a click. */
    resume(): void;
    close(): void;
}
