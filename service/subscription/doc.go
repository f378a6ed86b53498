// Package subscription delivers what happens in a conversation to one client, for as long as the client may read it: entries, read
// receipts and typing indicators, and finally the reason why it has lost access. It also closes the connections of revoked credentials.
//
// A subscription is a cursor. It takes new entries from a [Tail], the in-memory buffer that a conversation's subscribers share, and reads
// the log when the tail lacks them. Entries are fetched only when the client asks for more, so a slow client costs little memory.
//
//   - A [Set] holds the subscriptions of a [Client], and passes it each [Event]. A WebSocket session is such a client.
//   - A [Stream] is a complete client with one subscription, whose events the caller takes one by one. Event streams and live views use it.
//   - An [Access] reports only when a user may no longer read a conversation. Calls use it.
//   - The [Registry] has the credential of every session and stream on a node.
//
// Invariants:
//
//	U1  A subscription delivers the entries that its user may read in ascending order, exactly once and without gaps.
//	    Entries that the tail does not have are read from the log. A live subscription may skip entries, but reports
//	    which ones.
//	U2  After the entry that removes a user from a conversation, nothing more from that conversation is delivered until
//	    the user subscribes again.
//	U3  A panic in work for a client disconnects only that client, and leaves no lock held.
package subscription
