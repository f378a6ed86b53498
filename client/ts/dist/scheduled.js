import { ChatError, errorOf } from "./errors.js";
import { newID } from "./ids.js";
import { isPrivate } from "./message.js";
const retryAfter = 5000;
const call = (client, method, path, request) => client.http(method, `/v1/scheduled${path}`, undefined, request);
function pathOf(id) {
    if (!/^[\da-f-]{36}$/i.test(id))
        throw new ChatError("invalid", "the ID of a scheduled message or reminder must be a UUID");
    return `/${id}`;
}
/** Keeps the text of an encrypted conversation on the device. */
function checked(item) {
    if (isPrivate(item.conv ?? "") && (item.kind === "message" || item.text)) {
        throw errorOf({ code: "forbidden", message: "in an encrypted conversation, only a reminder with a target and no text can be scheduled" });
    }
    return item;
}
/** Schedules a message or a reminder. Pass an `id` from `newID` to make it safe to call this again after an error. */
export async function schedule(client, item, id = newID()) {
    return call(client, "POST", "", { key: id, body: checked(item) });
}
/** Changes an item, which is then pending again. Rejects with `conflict` if it has changed since it was read, or is already being sent. */
export async function reschedule(client, item, changes) {
    const body = { ...item, ...("local_time" in changes && { due_ms: undefined }), ...changes };
    return call(client, "PUT", pathOf(item.id), { body: checked(body) });
}
/** Cancels an item, or dismisses one that has failed or is due. Rejects with `conflict` if the message is already being sent. */
export async function cancelScheduled(client, id) {
    await call(client, "DELETE", pathOf(id));
}
/** Returns one item. One that was sent or canceled is returned without its content for eight days. */
export async function getScheduled(client, id) {
    return call(client, "GET", pathOf(id));
}
/** Returns the items that have not been sent or canceled, earliest first. */
export async function listScheduled(client) {
    const all = [];
    for (;;) {
        const { items, more } = await call(client, "GET", all.length ? `?after=${all.at(-1).id}` : "");
        all.push(...items);
        if (!more || !items.length)
            return all.sort((a, b) => a.due_ms - b.due_ms);
    }
}
/**
 * Calls `listener` with the result of {@link listScheduled} once the client is online, and whenever it may have changed, such as when a
 * reminder is due or a message has failed. Returns the function that ends the watch.
 */
export function watchScheduled(client, listener) {
    let following = false;
    let stale = false;
    let reading = false;
    let ended = false;
    let timer;
    async function read() {
        try {
            if (!following) {
                following = true;
                await client.request({ type: "drafts", since: Number.MAX_SAFE_INTEGER, follow_scheduled: true });
            }
            return await listScheduled(client);
        }
        catch {
            following = false;
            if (!ended)
                timer = setTimeout(refresh, retryAfter);
            return undefined;
        }
    }
    async function refresh() {
        stale = true;
        if (reading || ended || client.state.phase !== "online")
            return;
        clearTimeout(timer);
        stale = false;
        reading = true;
        const items = await read();
        reading = false;
        if (stale)
            void refresh();
        if (items && !ended)
            listener(items);
    }
    const ends = [
        client.on("frame", ({ type }) => type === "scheduled_changed" && refresh()),
        client.on("state", () => {
            following = false;
            void refresh();
        }),
    ];
    void refresh();
    return () => {
        ended = true;
        clearTimeout(timer);
        for (const end of ends)
            end();
    };
}
