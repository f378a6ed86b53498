// Package presence knows who is online.
//
// It has two sides. A [Tracker] is where clients are connected: it counts their
// heartbeats, and keeps what its clients have on their screens. The [Owners] of a node
// are the tables of the groups that it leads: a user's home is the node that leads the
// group of his id, and it alone decides what others see of him. Both talk over a
// stream, which is the lease: there are no others. Nothing of this is on disk but when
// somebody was online last.
//
// Invariants:
//
//	P1  Nobody is shown as offline who was heard within the limit of the profile, unless
//	    he has logged out or closed the connection, whichever processes die.
//	P2  Who is not heard any more is shown as offline after the limit, or a limit later
//	    where his front or his home has died.
//	P3  Heartbeats end at the front. A home hears of changes only.
//	P4  A front takes the states of a group only from the node that it takes for the
//	    leader, and makes none up while there is no such node.
//	P5  Nothing here waits for a client, another node or a disk while it holds a lock.
//	P6  Whoever hides or logs out is shown as offline at once, however often the state has changed lately.
package presence
