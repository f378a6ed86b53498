import { ChatError } from "./errors.js";

/** Returns the HTTP base URL of a node. Accepts `host:port` and URLs such as `https://host/path`. */
export function baseURL(node: string): string {
  try {
    const url = new URL(/^[a-z]+:\/\//i.test(node) ? node : `http://${node}`);
    if (!/^(http|ws)s?:$/.test(url.protocol) || url.username || url.search || url.hash) {
      throw new TypeError("expected an http, https, ws or wss URL without a user name, query or fragment");
    }
    url.protocol = url.protocol.replace("ws", "http");
    return url.href.replace(/\/+$/, "");
  } catch (cause) {
    throw new ChatError("invalid", `invalid server address "${node}": use https://HOST:PORT`, 0, { cause });
  }
}

/** Returns the URL of a node's WebSocket endpoint. */
export function socketURL(node: string): string {
  return `${baseURL(node).replace("http", "ws")}/v1/ws`;
}
