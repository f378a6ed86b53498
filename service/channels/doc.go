// Package channels implements the channel directory and the default channels.
//
// A search has two steps. Each Raft group first returns the IDs of its best matches from an in-memory [Index]. The node that
// merges them then reads the details of only the channels on the page, with the caller's permissions.
//
// Invariants:
//
//	C1  A page shows only channels that are public and listed when their details are read.
//	C2  Unless a page is marked as partial, the pages of a search contain every matching channel that stays listed and keeps
//	    its title and topic, exactly once, even while slots move.
//	C3  A new account is added to a default channel at most once, unless [Onboarding.Withdraw] has undone that.
//	C4  An account that its first sign-in may turn into a guest's is not added before that sign-in.
package channels
