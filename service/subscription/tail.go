package subscription

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/service/fanout"
)

// Tail is an in-memory buffer of a conversation's latest entries, shared by all of its subscribers on a node. Its methods never
// wait for a lock that is held during a read of the log.
type Tail interface {
	// AwaitStream waits until new entries reach the buffer, or ctx ends.
	AwaitStream(ctx context.Context)
	// SetHead reports the latest sequence number, from a linearizable read that began after AwaitStream. With 0, the buffer reads it itself.
	// A new buffer may lack entries until one of its subscribers has called SetHead.
	SetHead(head chat.Seq)
	// Watchers returns the number of subscribers that share the buffer.
	Watchers() int
	// HeadFor returns the latest known sequence number, or 0 if none is known. If the user is removed from the conversation by an entry
	// later than both of the sequence numbers `after` and `since`, the result does not go past that entry.
	HeadFor(after, since chat.Seq, user chat.UserID) chat.Seq
	// Next returns the entries with sequence numbers greater than `after`, up to about bytesMax bytes of JSON. If an entry later than the
	// sequence number `since` removes the user, Next stops after that entry and sets `removed`. The result `ok` is false if the entry
	// `after`+1 has been evicted, or is missing although later entries exist. The caller must then read from the log.
	Next(after, since chat.Seq, user chat.UserID, bytesMax int) (run fanout.Run, removed, ok bool)
	// KeepEntries must be called before the first read if the subscriber needs entries as values, and not only as JSON.
	KeepEntries()
	// SetVisible records the entries that the user may see, so that edits of other messages are delivered without their bodies. If
	// currentOnly is set, the intervals may lack earlier memberships, and Next requires a read of the log for such an edit.
	SetVisible(intervals []rows.Interval, currentOnly bool)
	// Marks returns the read positions that changed since the cursor `after`, and the next cursor. The result `ok` is false if some changes
	// are no longer buffered. The caller must then read them from the log.
	Marks(after uint64) (list []reads.Mark, next uint64, ok bool)
	// Frame returns a pre-encoded frame, shared with other sessions, that contains the entries from `after`+1 to `last`. The result `more`
	// reports whether further entries follow. The result `text` is nil if the session must encode its own frame.
	Frame(after, since chat.Seq, user chat.UserID, bytesMax int) (text []byte, last chat.Seq, more bool)
	// Skip returns the last sequence number that a subscription in live mode (which may omit entries) should skip, given that the subscription has received
	// the entries up to `after`. The result `ok` is false if the caller must first check in the log that the user may still read.
	Skip(after, since chat.Seq, user chat.UserID) (to chat.Seq, ok bool)
	// HearTyping registers fn to be called when a user is typing in the conversation. fn must not block.
	HearTyping(fn func(user chat.UserID))
	// Close releases this buffer of recent entries. A notification that is already in progress may call the callback `moved`, which was
	// passed to [Tails], once more.
	Close()
}

// Tails opens a conversation's in-memory buffer of recent entries ([Tail]). Set `live` to get a tail that may skip entries. The callback
// `moved` is called whenever the conversation's latest sequence number increases. It must not block or call the tail.
type Tails func(id chat.ConvID, live bool, moved func()) Tail
