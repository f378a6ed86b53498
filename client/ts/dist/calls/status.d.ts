/** The number of seats in a call. */
export declare const seatsMax = 12;
/** What the SFU tells each participant on the data channel. */
export interface Status {
    /** The seats whose media is connected. */
    seats: {
        seat: number;
        muted: boolean;
        camera: boolean;
    }[];
    /** The seat that has the call's one screen, or -1. */
    screen: number;
    /** How much video this participant's link allows: large or small cameras, only the screen, or none. */
    video: "large" | "small" | "screen" | "off";
}
/** Parses a message of the SFU. Returns undefined for anything but a status, which a later release may send. */
export declare function parseStatus(text: string): Status | undefined;
