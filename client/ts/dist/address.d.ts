/** Returns the HTTP base URL of a node. Accepts URLs such as `https://host/path`, and `host:port`, which means https except on loopback. */
export declare function baseURL(node: string): string;
/** Returns the URL of a node's WebSocket endpoint. */
export declare function socketURL(node: string): string;
/** Returns advice for a failed connection to a port that may lack TLS. Browsers do not tell a script why a connection failed. */
export declare function schemeAdvice(url: string): string;
