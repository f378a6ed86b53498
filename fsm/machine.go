package fsm

import "github.com/chatnode/chatnode/chat"

// Reader is a view of the group's rows. Keys carry the group's prefix.
type Reader interface {
	// Get returns the value of key. The value is valid until the next call on
	// this Reader and must not be changed.
	Get(key []byte) (val []byte, ok bool, err error)
	// Scan visits the keys in [lower, upper) in ascending order, or descending
	// when reverse is set, until fn returns false or an error. k and v are valid
	// within fn only. fn may not call the Reader.
	Scan(lower, upper []byte, reverse bool, fn func(k, v []byte) (more bool, err error)) error
}

// View is a read-only snapshot of a Raft group's rows. Close it promptly, because it holds on to data that was deleted after it was opened.
type View interface {
	Reader
	Close() error
}

// Writer is a transaction. It sees its own writes. Set and Delete copy what
// they are given.
type Writer interface {
	Reader
	Set(key, val []byte) error
	Delete(key []byte) error
}

// Eraser is a [Writer] whose rows are on a disk.
type Eraser interface {
	Writer
	// Erase tells of rows from first to last, or some of them, whose earlier contents may
	// stay in no file. It changes no row.
	Erase(first, last []byte, timeMS int64)
}

// Digester is a [Writer] whose owner compares replicas while they run.
type Digester interface {
	Writer
	// Digest receives [Tx.Digest] at the end of a batch.
	Digest(sum uint64)
}

// Machine is one group's replicated state machine. Its methods are called from
// one goroutine.
//
// A machine keeps what it read and wrote in memory: when the rows that it was
// given do not become the state (a failed or dropped transaction), Reset must
// be called before the next Apply.
type Machine interface {
	// Apply applies the payload of one Raft entry (a batch) and appends one
	// Result per command, in order, to dst. An error halts the group.
	Apply(w Writer, index uint64, payload []byte, dst []Result) ([]Result, error)
	// Replay is Apply where nobody waits for an answer, as on followers: the
	// same state without the results, and cheaper.
	Replay(w Writer, index uint64, payload []byte) error
	// SetSink attaches the receiver of events, or detaches it with nil. It is
	// called from the goroutine that calls Apply.
	SetSink(s Sink)
	// Level is the level that holds after what was applied. It is called from the
	// goroutine that calls Apply, whose transaction r may be.
	Level(r Reader) (Level, error)
	// Reset forgets everything in memory: the rows were replaced.
	Reset()
}

// Sink receives what happened, in order, on the replica that leads. It may not
// block. Restart re-emits nothing: events are a hint, the rows are the truth.
type Sink interface {
	// Appended tells of a new entry. The sink may keep e but not change it; the
	// members are valid within the call only.
	Appended(e *chat.Entry, members MemberView)
}

// Listener is a [Sink] that can say beforehand whether an entry would be of use.
// Of a conversation that it does not listen to, nothing is built nor told.
type Listener interface {
	Sink
	// Listens reports whether anybody wants the entries of conv now. It is asked
	// before each of them and may not block.
	Listens(conv chat.ConvID) bool
}

// FeedSink is a [Sink] that also wants to know when feeds change. It is told before a view
// shows the change: a reader waits until the index of his view is not below the one here.
type FeedSink interface {
	Sink
	// Moved tells of a conversation with new entries, mostly once for each batch, and of
	// the newest one.
	Moved(index uint64, conv chat.ConvID, head chat.Seq)
	// MembersChanged tells who has become a member, has another role, or with [chat.NoRole]
	// is no member any more.
	MembersChanged(index uint64, conv chat.ConvID, changes []chat.Change)
	// Marked tells that a member has read, was delivered to or mentioned, or has changed his settings.
	// A number is 0 when nobody else is to know it.
	Marked(index uint64, conv chat.ConvID, user chat.UserID, read, delivered chat.Seq)
	// Delivered reports a receipt for the other members, if the member's conversation list needs no update for it: only the delivery
	// position has changed, which no client shows, or the member has sent a message.
	Delivered(conv chat.ConvID, user chat.UserID, read, delivered chat.Seq)
}

// DueSink is a [Sink] that also wants to know who is to be told of messages, before a view shows it.
type DueSink interface {
	Due(group uint32, index uint64, user chat.UserID, bulk bool)
	EmailDue(group uint32, index uint64, user chat.UserID, bulk bool)
	// RingDue follows Due if the message is a call that rings, whose notification must not wait.
	RingDue(user chat.UserID, conv chat.ConvID)
}

// LargeChannelSink is a [Sink] that is told which of the conversations with new entries are large channels.
type LargeChannelSink interface {
	LargeChannel(conv chat.ConvID)
}

// ResultSink is a [Sink] that can delay the results of commands, and thereby their acknowledgments.
type ResultSink interface {
	// Delays reports whether results must go through Delay. It must not block.
	Delays() bool
	// Delay calls done once, now or later, with the result of a command in the log entry with the given index, or with an error if the
	// command has to be proposed again. It must not block or retain cmd.
	Delay(index uint64, cmd []byte, res Result, done func(Result, error))
}

// MemberView answers who is a member, as of the entry that came with it.
type MemberView interface {
	Role(u chat.UserID) (chat.Role, error)
	Len() int
}
