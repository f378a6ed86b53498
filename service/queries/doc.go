// Package queries executes a user's read requests, for connections and for the HTTP API: history, threads, reactions, conversation info,
// proofs, key logs, drafts, search, and whose presence a user may see. Package convlist reads the conversation list.
//
// [FetchFor] executes a request with the caller's rights. This package chooses the Raft groups to ask, and turns their responses into a
// frame. The code that reads the rows inside a Raft group is in fsm/conv/reads, fsm/user and service/search.
//
// Invariants:
//
//	Q1  A query proposes no command, and keeps nothing about a client between requests. A client continues with a cursor.
//	Q2  The Raft group that stores a conversation decides what a user may read in it. [ReaderOf] names that user.
//	Q3  A search or a list of threads covers each slot exactly once, even while slots move. If a Raft group does not respond in time,
//	    the result is marked as partial.
//	Q4  A key log includes all entries that were committed before the request, or is reported as unavailable.
//	Q5  [ReadOrShed] rejects reads only while the process is overloaded.
//	Q6  [ReadPaced] delays a page only while large pages use up the budget for slow readers.
package queries
