// Package ratelimit bounds how often something may happen for a user or an address, and finds out
// which address a request is from.
//
//	L1  A limit that is not set costs nothing and refuses nothing.
//	L2  A key takes some tens of bytes, and there are at most a million; beyond, the oldest are
//	    forgotten, so that strangers cannot fill the memory.
//	L3  An address in a header counts only when a proxy that the operator has named wrote it.
package ratelimit
