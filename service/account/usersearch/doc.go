// Package usersearch finds users by parts of their display names, user IDs and email addresses.
//
// It defines the matching and visibility rules, and keeps an in-memory directory of each Raft group's users on the node
// that serves the search. The directory is built from the stored rows at the first search, and is not persisted. [Directory.Run]
// then applies changes and merges the index in the background, so that searches do not pay for them.
//
// Administrators search a second index, which has every account ([AccountsQuery]). P2 and P3 do not apply to that index.
//
// Invariants:
//
//	P1  A result reflects the state in the caller's read view, or a later state.
//	P2  Disabled and deleted users are never found. Outside a shared conversation, a user is not found if the operator's
//	    or the user's own settings forbid it, or if the user has blocked the caller.
//	P3  An unverified email address is never returned, and matches only if the query is the whole address.
//
// Searching must never delay a Raft command. Applying a command only records which users have changed.
//
// The user search index is kept in memory. An index on disk would have to be built for all existing accounts, would need a write for each
// indexed word, and would tie the storage format to one Unicode version. Requiring the complete email address (P3) prevents anyone from
// guessing the address letter by letter.
package usersearch
