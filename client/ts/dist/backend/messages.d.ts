import { type Message, type Revision } from "../message.js";
import type { HistoryOptions } from "../options.js";
import type { Ack, Page } from "../protocol.js";
import { type Requester } from "./request.js";
/** Reads and writes the messages of any conversation. Use it as `backend.messages`. */
export declare class Messages {
    private readonly api;
    private readonly self;
    /** @param self Returns the application's user ID. */
    constructor(api: Requester, self: () => string);
    /** Sends a message from the application. Set `id` to make the call safe to repeat after a crash. */
    send(message: Omit<Message, "cluster">): Promise<Ack>;
    /** Sends a message from a user. The user's permissions and the before-send webhook apply. Requires the `secret` option. */
    sendAs(user: string, message: Omit<Message, "cluster">): Promise<Ack>;
    /** Changes a message that the application has sent. */
    edit(conv: string, seq: number, content: Revision): Promise<Ack>;
    /** Ends the voting in a poll that the application has sent. */
    closePoll(conv: string, seq: number): Promise<Ack>;
    /** Deletes any user's message for all members. */
    delete(conv: string, seq: number): Promise<Ack>;
    /** Deletes the messages and reactions that a user has written in a conversation so far. That happens in the background. */
    deleteAll(conv: string, user: string): Promise<Ack>;
    /** Returns one page of a conversation's history. End-to-end encrypted messages remain ciphertext. */
    history(conv: string, { view, target, level, ...query }?: HistoryOptions): Promise<Page>;
    private post;
}
