import type { LiveThread } from "./live-thread.js";
import { ReadState } from "./read-state.js";
/** The user's position in a thread. The server reports only the first unread reply, and only if the user follows the thread. */
export declare class ThreadReadState extends ReadState {
    #private;
    protected readonly timeline: LiveThread;
    get position(): number | undefined;
    get count(): number;
    get more(): boolean;
    get mayBePersonal(): boolean;
    get owesReceipt(): boolean;
    /** Takes the server's position. */
    take(position: number): void;
    locate(): void;
    /** The position is sent once the inbox shows unread replies. */
    mark(seq: number): void;
    /** A thread counts once, however many of its replies are unread. */
    markSeen(): void;
    /** The flag belongs to the conversation. */
    clearFlag(): void;
    reset(): void;
}
