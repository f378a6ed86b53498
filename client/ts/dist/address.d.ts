/** Returns the HTTP base URL of a node. Accepts `host:port` and URLs such as `https://host/path`. */
export declare function baseURL(node: string): string;
/** Returns the URL of a node's WebSocket endpoint. */
export declare function socketURL(node: string): string;
