import { ChatError } from "../errors.js";
import { newID } from "../ids.js";
import { directID } from "../message.js";
import { path } from "./request.js";
/** Reads and writes the messages of any conversation. Use it as `backend.messages`. */
export class Messages {
    api;
    self;
    /** @param self Returns the application's user ID. */
    constructor(api, self) {
        this.api = api;
        this.self = self;
    }
    /** Sends a message from the application. Set `id` to make the call safe to repeat after a crash. */
    send(message) {
        return this.post(message, {});
    }
    /** Sends a message from a user. The user's permissions and the before-send webhook apply. Requires the `secret` option. */
    sendAs(user, message) {
        return this.post(message, { user });
    }
    /** Changes a message that the application has sent. */
    async edit(conv, seq, content) {
        return this.api.request("PATCH", path `/v1/conversations/${conv}/messages/${seq}`, { body: content, key: newID() });
    }
    /** Ends the voting in a poll that the application has sent. */
    async closePoll(conv, seq) {
        return this.api.request("POST", path `/v1/conversations/${conv}/messages/${seq}/close`, { key: newID() });
    }
    /** Deletes any user's message for all members. */
    async delete(conv, seq) {
        return this.api.request("DELETE", path `/v1/conversations/${conv}/messages/${seq}`, { key: newID() });
    }
    /** Deletes the messages and reactions that a user has written in a conversation so far. That happens in the background. */
    async deleteAll(conv, user) {
        return this.api.request("POST", path `/v1/conversations/${conv}/erase`, { body: { user }, key: newID() });
    }
    /** Returns one page of a conversation's history. End-to-end encrypted messages remain ciphertext. */
    async history(conv, { view, target = 0, level, ...query } = {}) {
        const route = view === "thread" ? path `messages/${target}/thread` : path `${view === "pinned" ? "pins" : (view ?? "entries")}`;
        return this.api.request("GET", path `/v1/conversations/${conv}/` + route, { query: { ...query, consistency: level } });
    }
    async post({ conv, id = newID(), ...body }, sender) {
        if (!conv === !body.to)
            throw new ChatError("invalid", "set exactly one of the fields conv and to");
        conv ||= directID(sender.user ?? this.self(), body.to);
        return this.api.request("POST", path `/v1/conversations/${conv}/messages`, { body, key: id, ...sender });
    }
}
