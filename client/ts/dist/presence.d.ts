import type { Frame } from "./protocol.js";
import type { Write } from "./socket.js";
/** A user's presence, as returned by `Client.presenceOf`. */
export interface PresenceState {
    /** The user's state, or `unknown` if the client has no information. */
    state: "online" | "idle" | "offline" | "unknown";
    /** When the user was last online, with a precision of one minute. */
    seen?: number;
    /** The state may be out of date, because the user's node has not reported for a while. */
    stale?: boolean;
    /** The user has do not disturb on. */
    do_not_disturb?: boolean;
}
/** The typing indicators of one conversation. */
export interface Typing {
    /** The conversation's ID. */
    conv: string;
    /** The users who are currently typing. */
    users: string[];
}
/** Tracks presence and typing indicators. The state is discarded when the connection is lost. */
export declare class Presence {
    private readonly write;
    private readonly events;
    private readonly states;
    private readonly watched;
    private readonly writers;
    private readonly pauses;
    private readonly said;
    private own;
    private away;
    private online;
    private hears;
    constructor(write: Write, events: {
        presence(users: string[]): void;
        typing(typing: Typing): void;
    });
    of(user: string): PresenceState;
    watch(users: string[], conv?: string): void;
    /** Asks for typing indicators, which the server sends only to a connection that has made a request about presence. */
    hearTyping(): void;
    typing(conv: string): void;
    /** Resets the throttle after the user sent a message, so that the next keystroke sends a typing indicator. */
    sent(conv: string): void;
    set(state: "online" | "idle" | "offline" | "invisible"): void;
    /** While the user is away, the state `online` is reported as `idle`. */
    setAway(away: boolean): void;
    /** Clears a user's typing indicator when their message arrives. */
    wrote(conv: string, user: string): void;
    connected(): void;
    disconnected(): void;
    take(frame: Frame): void;
    private report;
    private forget;
    private ask;
    private stopped;
}
