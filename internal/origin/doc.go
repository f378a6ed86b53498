// Package origin decides which web origins may make cross-origin (CORS and WebSocket) requests to a node. A browser sends a
// page's origin in the Origin header, which the page cannot change. Native app shells send origins with custom schemes.
//
// Invariants:
//
//	O1  Origins are compared in normalized form (RFC 6454): scheme and host are case-insensitive, default ports are
//	    ignored, names are converted with IDNA, and all spellings of an IPv6 address are equal.
//	O2  A configured entry that no page could send is rejected with a suggested correction. If the entry has the form of
//	    an origin, it is only reported.
//	O3  Headers that any client or proxy can add, such as X-Forwarded-Host, never affect the decision.
package origin
