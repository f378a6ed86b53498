// Package fanout delivers committed entries in real time from the node that leads a conversation to the clients that are
// subscribed to it (package subscription). It also distributes read receipts, typing indicators and changes to users' conversation lists.
//
// The [Bus] runs where entries are applied. It takes the events of the Raft groups that this node leads and passes each event to
// the receivers attached to its conversation: this node's own hub, and the fan-out streams to other nodes.
//
// The [Hub] runs where clients are connected. It tracks which sessions have which conversation open, and stays attached to each
// such conversation's leader. It encodes every entry as JSON once for all sessions, and keeps a short buffer of recent entries
// (the tail) from which sessions take what they have not sent yet.
//
// Invariants:
//
//	F1  The bus never blocks the goroutine that applies entries. Its queue is bounded, and when it drops events it
//	    reports a gap in the affected conversations.
//	F2  A conversation's tail is contiguous. An entry is appended only if its sequence number is last+1. An older entry
//	    is dropped, and a later one makes the hub read the missing entries.
//	F3  The hub relies on the fan-out stream only for speed. After every attach and every gap, the conversation's latest sequence
//	    number is read once, by the hub or by the first subscriber. The hub therefore misses no entry from the time when it was not attached.
//	F4  A conversation is attached exactly once while at least one session has it open.
//	F5  Entries are delivered in rounds, and sessions see a conversation up to its last round. With few watchers (subscribed sessions), every
//	    entry gets its own round. With many watchers, there is a pause between rounds. After the pause, the hub notifies every watcher that
//	    has not been notified of the new entries.
//	F6  A large set of watchers is notified in batches (slices), so that other conversations never wait behind more than a few hundred writes
//	    per CPU core.
//
// # Cost of delivery
//
// A delivery costs one write system call. The goroutine that serves a set of connections writes their frames directly, without blocking. If
// a socket does not accept all the data immediately, a temporary goroutine writes the rest. Temporary goroutines also write all TLS
// traffic. Connections have no write buffers or writer goroutines of their own.
//
// Conversations with 50 or more subscribers are delivered in rounds (round.go). In each round, subscribers at the same position in the
// conversation share one encoded frame. The first new entry of a conversation that was quiet is delivered without delay.
//
// Delivery to a large number of subscribers is spread over time (pace.go), so that other conversations do not wait behind thousands of
// writes. If a conversation has more than 1,024 subscribed connections per CPU core, the node delivers to them in batches of 128 connections
// per core. A batch follows as soon as the previous one is nearly written and the process has nothing else to do. On a busy process, the
// batches grow so that a round finishes within one second, but delivery takes longer on a node that cannot write that fast. We
// rejected a low-priority delivery queue for conversations with many subscribers, because the acknowledgments of a subscriber's own
// messages would have had to overtake that queue.
//
// Only a new entry wakes all of a conversation's subscribers at once. A changed read position wakes only the connections that requested
// read receipts. Typing indicators are not sent on a node where more than 500 connections subscribe to the conversation. When a member is
// removed, only that user's access is checked again.
//
// Live subscribers receive a selection of the entries (live.go), in which joins, departures and reactions never displace a message.
//
// # Conversation lists
//
// A user's conversation list (feed) is computed when it is read. Appending a message therefore costs the same regardless of the number of
// members.
//
// Live updates of a conversation list use the same query as an explicit request for the list, so their results cannot disagree. The
// conversation's leader signals that a user's list has changed, and usually adds the response to that query (updates.go, ADR 0140). Without
// a usable response, the node that the user is connected to reads the changes after the client's sync token. The leader sends at most 2,000
// signals per second for a conversation, and if more than 500 members are subscribed, it signals each at most every five seconds
// (sweep.go). Mentioned users are signaled immediately. After a leader change, the lists with conversations in that Raft group are read
// again, at a rate of 1,000 lists per second. After a slot move, only the members of the moved conversations are signaled (arrivals.go).
//
// A user is followed on every node, or with a list index only on the leaders of the user's active conversations (located.go).
package fanout
