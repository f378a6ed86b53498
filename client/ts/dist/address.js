import { ChatError } from "./errors.js";
// Every SDK has this rule, and client/testdata/addresses.json tests them all.
const loopback = /^(localhost|127(\.\d{1,3}){3}|\[::1\])(:\d+)?([/?#]|$)/i;
/** Returns the HTTP base URL of a node. Accepts URLs such as `https://host/path`, and `host:port`, which means https except on loopback. */
export function baseURL(node) {
    try {
        node = node.trim();
        // React Native's URL is read-only, and accepts any text.
        const url = new URL(/^[a-z]+:\/\//i.test(node) ? node.replace(/^ws/i, "http") : `http${loopback.test(node) ? "" : "s"}://${node}`);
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
/** Returns advice for a failed connection to a port that may lack TLS. Browsers do not tell a script why a connection failed. */
export function schemeAdvice(url) {
    const host = /^(?:https|wss):\/\/([^/]+:\d+)/.exec(url)?.[1];
    return host ? ` (if this server does not use TLS, write http://${host})` : "";
}
