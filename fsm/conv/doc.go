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
//	    to [rows.RefusersMax] users. From level 7, a UUIDv7 that is older than those in a full list is rejected too.
//	V8  A user who has never been a member of a conversation gets the same response to every request as
//	    if the conversation did not exist.
//	V9  A message in an end-to-end encrypted conversation uses the latest key that precedes it, and no
//	    member has left between that key and the message.
//
// # Read state is keyed by user
//
// A read state row stores a member's read position in one conversation. All read state rows of one user are adjacent in key order, so they
// also serve as the index of the user's conversations. Reading a conversation list takes one range scan, plus one lookup per conversation
// for the data that the list shows (the head row). The cost of keying read state by user is that reading the positions of all members of a
// conversation takes one lookup per member. Moving conversations to another Raft group also has to scan the read state of all users.
//
// # Edits, replies and reactions
//
// Each edit, reply, reaction and deletion is a separate entry in the conversation's log. A message's notes row summarizes the edits,
// replies and reactions to that message, so a history page can show the current state of a message without scanning later entries.
// A reaction entry identifies the reaction that it removes as well as the one that it adds, so live subscribers can update the
// reaction counts without another request to the server. A reply to a reply belongs to the thread of the first message.
//
// # Unread counts
//
// The unread count starts as the conversation's latest message number (msg_no) minus the number of the last message that the member has
// read (read_no). Each conversation has a bitmap of its deleted messages (row kind 0x10), and each deleted message that the member has not
// read reduces the unread count by one. Deleting a message sets one bit in the bitmap, instead of updating a row for each of up to 10,000
// members. The bitmap of deleted messages is consulted only for members who have not read past the latest deleted message. The bitmap was
// introduced at feature level 3, and earlier deletions are not added to it.
//
// # Threads
//
// A reply that is shown only in its thread is marked in the conversation's bitmap of deleted messages (row kind 0x10), so the reply does
// not count as unread in the conversation. When 16 or more consecutive entries are hidden from the conversation's main timeline, one row
// records the range of those entries. A request for a page of history uses that row to skip the hidden entries without reading them.
//
// Each user who follows a thread has one of two rows: "has read everything" or "first unread reply". A new reply replaces each "has read
// everything" row with a "first unread reply" row. Once a user has an unread reply, further replies write nothing for that user until the
// user reads the thread. The users who follow a thread cannot be derived from the conversation's entries, so chatnode check verifies only
// that the rows about those users are consistent with each other.
//
// # Mentions of everyone
//
// A message that mentions @all writes a single mention row, because one row per member would stall the Raft group in a large channel. The
// conversation's head row, which holds the data for conversation lists, references the latest message that mentions @all. A member's
// conversation list shows a mention if that message is after the member's read position. A mention of @here gets no row of its own, and is
// recorded only in the conversation's head row. Only connected clients react to @here, so the state machine does not need to know who is
// online.
//
// # Limits on edits and rejoins
//
// Bots that stream a response edit one message many times, and on-call staff rejoin a conversation many times. chatnode therefore limits
// how many old edits and past memberships it stores, instead of rejecting further edits and rejoins.
//
// A message keeps its original body and 256 edits, which always include the latest 128. When a message has more than 256 edits, the body of
// one older edit is deleted: the edit that was most quickly replaced by the next edit. The hash of an edit remains after its body is
// deleted.
//
// chatnode stores up to 4,096 ranges of entries that a member may read, one for each period of membership. When a member exceeds that limit
// by rejoining, the member's shortest range is dropped. Two ranges are never merged, because merging would reveal the messages that were
// sent while the user was not a member.
//
// # Avatars
//
// An avatar image is at most 128 KiB, so it is replicated through the Raft log and stored as a row. Backups, snapshots and the removal of
// deleted data from disk therefore cover the image without extra code. The avatar field holds the image's URL path, so older clients see an
// ordinary URL. Setting avatar to any value other than that path deletes the row with the image, so an image can never be orphaned.
package conv
