import type { Source } from "./capture.js";
import { type Status } from "./status.js";
/** What a connection reports to its call. */
export interface ConnectionEvents {
    /** The SFU has sent its status, which it does after each change and once a second. */
    status(status: Status): void;
}
/** Sends this device's tracks, and receives those of all seats. */
export declare class Connection {
    #private;
    /** The received tracks, by seat. They exist from the start, and carry media while the seat's holder sends it. */
    readonly seats: {
        audio: MediaStreamTrack;
        video: MediaStreamTrack;
    }[];
    /** The screen that another participant shares. */
    readonly screen: MediaStreamTrack;
    /** Resolves when the connection has failed or was closed. */
    readonly closed: Promise<void>;
    /** The call's epoch according to the answer, or undefined until there is one. */
    epoch: number | undefined;
    constructor(events: ConnectionEvents);
    /** Returns the connection's only offer. */
    offer(): Promise<string>;
    /** Connects to the host that has answered. */
    accept({ sdp, epoch }: {
        sdp: string;
        epoch: number;
    }): Promise<void>;
    /** Sends these tracks from now on, and tells the other participants. */
    send(tracks: Partial<Record<Source, MediaStreamTrack>>, muted: boolean): void;
    close(): void;
}
