// Package account signs people in: it registers accounts, opens and renews their sessions,
// and knows which have ended. It also finds people and their names. What it decides is in the log of the user's group; it keeps
// nothing but what it has read a moment ago.
//
// Invariants:
//
//	N1  Whether a name is known shows neither in the answer to a login nor in its time.
//	N2  Five seconds after a session has ended nobody acts by it, on any node; its sockets
//	    are closed by then. While the user's group has no leader, access tokens hold until
//	    their end, and the keys of bots do not.
//	    Tokens of others for who was disabled or deleted are refused from his second request to
//	    a node on, and their sockets closed within half a minute.
//	N3  A name that somebody has by a token cannot be registered. One that was only written to
//	    can be.
//	N4  An invitation to a conversation makes at most as many accounts as it has uses.
//	N5  From level 3 on, whoever registers a name can read nothing that it was given before.
package account
