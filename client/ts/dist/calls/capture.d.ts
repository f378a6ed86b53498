import { ChatError } from "../errors.js";
/** A kind of device that the user can choose. */
export type DeviceKind = "microphone" | "camera" | "speaker";
/** The IDs of devices from {@link listDevices}. The system's default replaces a device that is omitted or not connected. */
export type DeviceChoice = Partial<Record<DeviceKind, string>>;
/** What a participant can send. */
export type Source = "microphone" | "camera" | "screen";
/** Returns an error that only the SDK raises. The README lists their reasons. */
export declare const localError: (reason: string, message: string, cause?: unknown) => ChatError;
/** Converts the browser's failure to open a source to an error whose reason says what the user can do. */
export declare function captureError(source: Source, cause: unknown): ChatError;
/** Throws unless this page can make calls. */
export declare function requireSupport(): void;
/** Opens a source, and asks the user for permission if necessary. */
export declare function openSource(source: Source, device?: string): Promise<MediaStreamTrack>;
/** Lists the connected devices. Browsers reveal them only after the user has allowed their use, and some never list speakers. */
export declare function listDevices(): Promise<Record<DeviceKind, MediaDeviceInfo[]>>;
/** Owns the tracks that this device sends. They outlive each connection. */
export declare class Capture {
    #private;
    private readonly lost;
    readonly tracks: Partial<Record<Source, MediaStreamTrack>>;
    /** `lost` is called when a device is unplugged, or when the user stops sharing with the browser's own button. */
    constructor(lost: (source: Source) => void);
    get muted(): boolean;
    set muted(muted: boolean);
    /** Opens a source in place of its current track. Phones cannot open two devices of a kind, so that track is stopped first. */
    open(source: Source, device?: string): Promise<void>;
    /** Releases a source, which turns off its indicator light. */
    close(source: Source): void;
}
