// Package account manages user accounts: registration, sign-in, sessions, API keys, profiles and user search.
//
// All account state is stored in the Raft group that owns the user's ID. This package only caches the results of recent
// reads.
//
// The package has four parts: [SignIn] creates sessions, [Access] enforces their revocation, [Directory] looks up users, and [Provisioning]
// creates, changes and deletes accounts.
//
// Invariants:
//
//	N1  Neither the response to a sign-in nor its timing reveals whether a user name exists.
//	N2  Within five seconds after a session or API key is revoked, or a user is disabled or deleted, all nodes reject the affected tokens and
//	    close their connections. While the user's Raft group has no leader, API keys are not accepted, and other tokens are checked against
//	    any reachable replica. If there is none, they are accepted until they expire.
//	N3  A user name that has been used with an externally issued token cannot be registered. A name that has only received messages can still
//	    be registered.
//	N4  An invitation to a conversation creates at most as many accounts as it has uses.
//	N5  A user who registers a name cannot read anything that was shared with that name
//	    before.
//	N6  Only an identity provider can disable, demote or delete the last enabled administrator.
//	N7  Until an administrator adopts it, an account that was registered with an invitation accepts no token that an application has signed.
//	    If the application's own users have IDs that could be registered, it cannot add the account to conversations or write to it either.
//
// # Invite links
//
// Registering through an invite link takes three steps, because the account and the link are in different Raft groups. The server reserves
// one use of the link, creates the account, and then accepts the invitation. If the server accepted the invitation before it created the
// account, another person could register the name in between and receive the membership. If the server did not reserve a use of the link
// first, many people could register with a single-use link at the same time. The invitation code is sent in the request body, because
// proxies log URL paths.
//
// # Drafts
//
// Drafts are stored by compare-and-set, not by last-writer-wins. With last-writer-wins, a device that was offline could bring back a draft
// that was sent long ago. A cleared draft keeps its row for a while, so that a late retry of an earlier save fails with a conflict. After a
// conflict, the device merges its local draft with the stored draft. If both the local and the stored draft have changed, the device asks
// the user what to keep. Each change to a draft purges the older versions of its row from disk, because a draft is usually the text of a
// message that may be deleted later. The web client uploads a draft 1.5 seconds after the last keystroke, so most short messages are sent
// before any draft is stored.
package account
