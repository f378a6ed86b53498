import type { Outgoing } from "../message.js";
/** Returns what to tell the user about the connection, or "" if all is well. A client that has `stopped` connects again only on request. */
export declare function useConnectionNotice(): {
    text: string;
    stopped: boolean;
};
/** Returns whether an unsent message waits for longer than a round trip, so that the user may want to discard it. */
export declare function useDelayed(message: Outgoing | undefined): boolean;
