// Package convlist assembles a user's conversation list and keeps it up to date, for connections and for the HTTP API. The protocol and
// the code call this list the feed.
//
// A user's conversations are spread over the Raft groups. Each group computes its own rows and their unread counts (fsm/conv/reads). This
// package chooses the groups to ask, merges their rows into a page, adds up their unread counts, and issues the sync token with which a
// client asks for later changes. [Fetch] does this once. [Live] repeats it for the groups that change, and pushes the result to a [Client].
// docs/internals/architecture.md follows both paths step by step.
//
// Invariants:
//
//	C1  A sync token never claims a change that its Raft group has not reported. A group that does not respond keeps its position, and
//	    the result is marked as partial. A token that cannot be used yields the whole list.
//	C2  A page ends no later than the response of any Raft group that has more rows, so the next page skips none.
//	C3  The total unread count includes each slot at most once, even while slots move.
//	C4  A last message has no content if its sender is blocked, or if the Raft group that would store the block did not respond.
//	C5  Each list of a [Live] has at most one update in progress, and after a burst at most one per [fanout.UpdateEvery]. Changes in the
//	    meantime are combined into the next update. A filtered list gets no update after it has been closed.
//	C6  A response that a leader has sent with its signal replaces a read only if it has every change that the read would return.
package convlist
