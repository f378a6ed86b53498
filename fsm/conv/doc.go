// Package conv is the replicated state machine for conversations. It validates conversation commands, such as sending a
// message or changing members, and appends the resulting entries. Its subpackages define the storage format (rows),
// deduplicate requests by client ID (ids), serve queries (reads) and check the consistency of stored data (verify).
//
// The package must be deterministic. It never reads a clock, generates a random number, starts a goroutine, or lets map
// iteration order affect a row or a result.
//
// Invariants:
//
//	V1  The entries of a conversation have the sequence numbers 1, 2, 3 and so on. The entry rows are
//	    the source of truth. All other rows, except stored rejections, can be rebuilt from them or are
//	    written in the same transaction as the entry that changes them.
//	V2  Entry timestamps never decrease, and msg_no counts the messages.
//	V3  The stored rows depend only on the Raft log, never on the cache. Two replicas at the same index
//	    store the same bytes, apart from the group prefix of the keys.
//	V4  A pair (sender, client ID) occurs at most once in a conversation within the deduplication
//	    window. A client ID that may already have left the window is rejected.
//	V5  An entry is visible to a user if and only if its sequence number is in one of the user's
//	    membership intervals [joined, left], extended back to the first shared entry of every sharing
//	    period that overlaps the interval ([rows.Conv.Widen]). Every entry of a public channel is visible.
//	V6  The Merkle root of size n is the RFC 6962 root over the leaves 1..n.
//	V7  A rejected command appends nothing. If the rejection depends on the conversation's state and not
//	    only on the command, it is stored, and every retry with the same client ID gets the same
//	    rejection. A conversation stores the latest [rows.RefusalsMax] rejections of each user, for up
//	    to [rows.RefusersMax] users.
//	V8  A user who has never been a member of a conversation gets the same response to every request as
//	    if the conversation did not exist.
//	V9  A message in an end-to-end encrypted conversation uses the latest key that precedes it, and no
//	    member has left between that key and the message.
package conv
