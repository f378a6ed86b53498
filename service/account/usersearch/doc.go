// Package usersearch finds users by parts of their names, ids and addresses.
//
// It owns what a text matches, who may find whom, and a directory of each Raft group's users in the memory of the node that
// is asked. The directory is made from the rows at the first search, and stores nothing.
//
// Invariants:
//
//	P1  An answer is that of the rows at the caller's view, or at a later one.
//	P2  Disabled and deleted users are never found. Outside a common conversation nobody is found against the operator's
//	    setting or their own, or by somebody whom they have blocked.
//	P3  An address that nobody has checked is never shown, and matches only as a whole.
//
// It must never be on the way of a command: applying one only notes whose rows have changed.
package usersearch
