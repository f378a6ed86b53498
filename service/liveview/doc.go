// Package liveview keeps a client's copy of a timeline, a thread or the conversation list current. It sends whole items, so that the client
// needs no rules for edits, deletions, reactions or votes. docs/guides/live-views.md describes the protocol.
//
// Each view has a stream (package subscription), which publishes the user's presence, and closes when their credential expires or is revoked. For a
// timeline or a thread, that stream subscribes to the conversation, and so decides which entries the viewer gets, and when. The viewers of a
// conversation share a room, which renders each new message once, and reads each changed message at most once per [refreshEvery].
//
// Invariants:
//
//	V1  A cursor claims only changes that have been sent. A cursor of another cluster, user or view causes a reset.
//	V2  The version of a message is a sequence number up to which the item includes all changes.
//	V3  A room reads with the application's rights. A viewer gets the result only if the message is within the viewer's current membership, and
//	    only after the viewer's stream has delivered all entries up to its version. A removal therefore arrives before any later change.
//	V4  A view closes if a read fails or its work panics. Its client reconnects with its cursor, and so misses nothing.
//	V5  A client keeps no outdated name for longer than [copyLife], unless it is offline. The names on the latest page are sent again when a
//	    view resumes, and rechecked while it is open.
package liveview
