// Package check verifies that a recorded history of client operations satisfies chatnode's guarantees. It defines the
// history format and the checkers, and does not depend on how a history was produced. It imports no other chatnode
// package, so that a bug in the server's types cannot also affect the check.
//
// Every entry has a sequence number, so the final log of a conversation, which is identical on every replica, is the
// linearization of its appends. One O(n log n) pass checks the following rules. The words before each colon are the
// names under which violations are reported.
//
//	K1  dense: entries are numbered 1, 2, 3, …, and their timestamps never decrease.
//	K2  replicas: every replica has the same log, Merkle root and state hash.
//	K3  lost, ack, body: an acknowledged message is in the log, with the bytes that were sent, and with the sequence
//	    number and root from its acknowledgement.
//	K4  doubled: the log contains at most one entry per sender and client ID.
//	K5  phantom, refused: the log contains no message that was never sent, or that was definitely rejected.
//	K6  order: messages from one device to one conversation keep their order.
//	K7  realtime, stale, future: appends and default reads are linearizable. A stale read still returns a prefix of
//	    the log.
//	K8  gap, repeat: a subscriber receives every visible entry once and in order. A live subscriber is notified of
//	    every skipped entry. A history page contains all requested entries.
//	K9  leak, intruder, denied: non-members cannot read, and can append only deletions of their own messages. Members
//	    are not denied access.
//	K10 feed_lost, feed_ahead, feed_leak: with any sync token, a feed shows each of the user's conversations at least
//	    up to the last entry that was confirmed before the call. A weakly consistent response only has to reach as
//	    far as the response that issued the token. A later read finds everything that the feed showed. A feed shows
//	    nothing from after the user's removal. A stale read confirms no entry, and with the list index, only an acknowledgment does.
//	    A row with a later head never has a lower version.
//	K11 mark_lost, unread: a user's read position never moves backward on any device, and the unread count is the
//	    number of messages after it.
//	K12 blocked: no one can send a message to a user who has blocked them.
//	K13 account: a name can be registered only once, and a revoked session is rejected within 5 seconds.
//	K14 erased: a response that reflects the deletion of a message contains neither its text nor the text of its
//	    edits, and one that reflects an edit contains no text that the edit has replaced. No other entry loses its text.
//	K15 banned: a banned user is not a member, and cannot join, write or read until the ban is lifted. [Bans] checks it.
//	K16 timestamp, expired, token: even if one node's clock is wrong, timestamps are within 5 seconds of the real time, no
//	    entry expires before its retention period ends, and no valid token is rejected. [Clocks] checks it.
//	K17 scheduled_once, scheduled_early, scheduled_canceled: a scheduled message is sent exactly once, never before it is
//	    due, and never after it was canceled. [Scheduled] checks it.
//
// [Sweep] runs these checks. [Porcupine] cross-checks a bounded sample with a general linearizability checker, using
// only sequence numbers that appeared in responses. If the final logs cannot be read, [Observed] compares the responses
// with each other, and reports two different entries with one sequence number under the name fork.
//
// An operation with an unknown outcome may have taken effect at any time after its call, or not at all. If its entry is
// in the log, the entry must satisfy the same rules as any other.
package check
