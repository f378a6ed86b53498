// Package origin decides which web origins may make cross-origin (CORS and WebSocket) requests to a node. A browser sends a
// page's origin in the Origin header, which the page cannot change. Native app shells send origins with custom schemes.
//
// Invariants:
//
//	O1  Origins are compared in normalized form (RFC 6454): scheme and host are case-insensitive, default ports are
//	    ignored, names are converted with IDNA, and all spellings of an IPv6 address are equal.
//	O2  A configured entry that no browser could send as an origin is rejected with a suggested correction. If such an
//	    entry is at least a syntactically valid origin, it is reported but not rejected.
//	O3  Headers that any client or proxy can add, such as X-Forwarded-Host, never affect the decision.
package origin
