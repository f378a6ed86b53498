import { ChatError } from "./errors.js";
/** Returns the HTTP base URL of a node. Accepts `host:port` and URLs such as `https://host/path`. */
export function baseURL(node) {
    try {
        // React Native's URL is read-only, and accepts any text.
        const url = new URL(/^[a-z]+:\/\//i.test(node) ? node.replace(/^ws/i, "http") : `http://${node}`);
        if (!/^https?:\/\/[^\s/]\S*$/.test(url.href) || url.username || url.search || url.hash) {
            throw new TypeError("expected an http, https, ws or wss URL without a user name, query or fragment");
        }
        return url.href.replace(/\/+$/, "");
    }
    catch (cause) {
        throw new ChatError("invalid", `invalid server address "${node}": use https://HOST:PORT`, 0, { cause });
    }
}
/** Returns the URL of a node's WebSocket endpoint. */
export function socketURL(node) {
    return `${baseURL(node).replace("http", "ws")}/v1/ws`;
}
