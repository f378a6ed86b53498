// Package fanout delivers committed entries in real time from the node that leads a conversation to the client sessions that are
// subscribed to it. It also distributes read receipts, typing indicators and changes to users' conversation lists.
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
//	F3  The hub relies on the fan-out stream only for speed. After every attach and every gap, the hub reads the conversation's latest
//	    sequence number once. It therefore misses no entry that was appended while it was not attached.
//	F4  A conversation is attached exactly once while at least one session has it open.
//	F5  Entries are delivered in rounds, and sessions see a conversation up to its last round. With few watchers (subscribed sessions), every
//	    entry gets its own round. With many watchers, there is a pause between rounds. After the pause, the hub notifies every watcher that
//	    has not been notified of the new entries.
//	F6  A large set of watchers is notified in batches (slices), so that other conversations never wait behind more than a few hundred writes
//	    per CPU core.
package fanout
