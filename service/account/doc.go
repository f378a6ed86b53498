// Package account manages user accounts: registration, sign-in, sessions, API keys, profiles and user search.
//
// All account state is stored in the Raft group that owns the user's ID. This package only caches the results of recent
// reads.
//
// Invariants:
//
//	N1  Neither the response to a sign-in nor its timing reveals whether a user name exists.
//	N2  Within five seconds after a session is revoked, all nodes reject its tokens and close its connections. While the user's Raft group
//	    has no leader, access tokens are accepted until they expire, and API keys are not accepted. An externally issued token of a disabled
//	    or deleted user may be accepted for the user's first request to a node. The node rejects later requests, and closes the user's
//	    connections within 30 seconds.
//	N3  A user name that has been used with an externally issued token cannot be registered. A name that has only received messages can still
//	    be registered.
//	N4  An invitation to a conversation creates at most as many accounts as it has uses.
//	N5  At feature level 3 or later, a user who registers a name cannot read anything that was shared with that name
//	    before.
package account
