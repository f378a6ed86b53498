import { storageOf } from "./device.js";
/** Opens a connection to the tabs that have the client's user. Outside a browser, it does nothing. */
export function openTabs(client, take) {
    const channel = openChannel(client);
    channel?.addEventListener("message", ({ data }) => data?.user === client.user && take?.(data));
    return { post: (message) => channel?.postMessage({ user: client.user, ...message }), close: () => channel?.close() };
}
/** Sends one message to the tabs that have the client's user. */
export function tellTabs(client, message) {
    const tabs = openTabs(client);
    tabs.post(message);
    tabs.close();
}
function openChannel(client) {
    try {
        return globalThis.document && new BroadcastChannel(storageOf(client)?.channel ?? "chatnode");
    }
    catch {
        return undefined; // Firefox refuses it where the site may store nothing, and then tabs share nothing
    }
}
