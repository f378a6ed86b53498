// Package ratelimit provides rate limits per user or IP address, and determines the client IP address of a request behind trusted proxies.
//
// Invariants:
//
//	L1  A limit that is not configured costs nothing and rejects nothing.
//	L2  Each key uses a few dozen bytes, and at most about a million keys are tracked. Beyond that the oldest are
//	    dropped, so that unauthenticated clients cannot exhaust the memory.
//	L3  An address in a header is used only if a proxy that the operator trusts added it.
package ratelimit
