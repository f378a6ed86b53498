// Package user is the state machine part that stores user accounts: passwords, sessions, profiles, settings and
// contacts. It does not depend on conversations.
//
// All data that concerns only one user is stored in the Raft group that owns the slot of the user's ID. A user who
// authenticates with externally issued tokens gets an account without a password as soon as any data is stored for
// them. That account also reserves the user name.
//
// Invariants:
//
//	U1  A user name is assigned only once. A retry of the same registration request gets the original
//	    response.
//	U2  A session that has ended cannot be resumed. Each session has an epoch from a counter in the
//	    account, and an epoch is never reused.
//	U3  The previous refresh token is still accepted for [RepeatMS], because the response with the new
//	    token may have been lost. Use of an older token means that the token was copied, and ends the
//	    session.
//	U4  The stored data is not sufficient to sign in as a user. Passwords are hashed, and tokens are
//	    signed with a secret that is not replicated.
//	U5  An account that has a second factor gets a session only from single sign-on, or from a command
//	    that also uses up a code or a passkey's challenge. Until then, a sign-in changes nothing but the
//	    count of wrong codes. The exception for single sign-on does not apply to a linked account.
package user
