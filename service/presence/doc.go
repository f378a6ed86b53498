// Package presence tracks which users are online, idle or offline, who has do not disturb on, and when they were last seen.
//
// It has two sides. A [Tracker] runs in every process that serves clients. It monitors their heartbeats and records which users
// they watch. [Owners] holds the presence tables of the Raft groups that a node leads. A user's owner is the leader of the user's
// Raft group, and it alone decides which state others see.
//
// A tracker and an owner communicate over a stream. An open stream also shows that the tracker is alive, so there is no separate lease.
// Only the last-seen time is stored on disk.
//
// Invariants:
//
//	P1  A user who was heard from within [Config.Limit] is never shown as offline, whichever processes crash, unless the
//	    user signed out or closed the connection.
//	P2  A user who is no longer heard from is shown as offline after [Config.Limit], or after twice that time if the user's tracker or owner
//	    crashed.
//	P3  Heartbeats stop at the tracker. The owner receives only changes.
//	P4  A tracker accepts a Raft group's states only from the node that it believes to be the leader, and does not guess any state while no
//	    leader is known.
//	P5  No code waits for a client, another node or a disk while it holds a lock.
//	P6  A user who becomes invisible or signs out is shown as offline immediately, however often the state changed recently.
package presence
