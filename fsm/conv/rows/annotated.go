package rows

import (
	"bytes"
	"cmp"
	"math/bits"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// Annotated is what conversation lists need to know about the entries that are not shown in a conversation's main timeline (see
// [Entry.Quiet]): edits, deletions, reactions and thread-only replies. Annotated does not cover entries written below feature
// level 3.
type Annotated struct {
	Since    chat.Seq // the first quiet entry; 0 if there is none
	ListedMS int64    // if the latest entries are quiet, the time of the entry before them; otherwise 0
	Deleted  chat.Seq // the latest deleted or [Import.Late] message; [CountDeleted] is unnecessary for members who have read it
	Quiet    chat.Seq // if the latest entries are quiet, the first of those entries; otherwise 0

	Answer   chat.Seq // the latest thread-only reply; used like Deleted
	AnswerMS int64    // the time of that reply
}

// Follow updates the record of edits, deletions, reactions and thread-only replies for the new entry e. prev is the entry
// before e.
func (a *Annotated) Follow(prev HeadInfo, e *View) {
	if !e.Quiet() {
		a.ListedMS, a.Quiet = 0, 0
		return
	}
	a.Since, a.ListedMS = cmp.Or(a.Since, prev.Seq+1), cmp.Or(a.ListedMS, prev.TimeMS)
	a.Quiet = cmp.Or(a.Quiet, prev.Seq+1)
	if e.ThreadOnly {
		a.Answer, a.AnswerMS = prev.Seq+1, e.TimeMS
	}
	if e.Type == chat.Redact {
		a.Deleted = max(a.Deleted, e.Target)
	}
}

// EndsRun reports whether the entry e ends a stretch of consecutive entries outside the main timeline (see [Entry.Quiet]), and
// that stretch is long enough to get an index row that lets readers skip it. prev is the entry before e.
func (a *Annotated) EndsRun(prev HeadInfo, e *View) bool {
	return a.Quiet != 0 && prev.Seq+1-a.Quiet >= QuietRunMin && !e.Quiet()
}

// Deleted messages are recorded in a sparse bitmap over message numbers, stored as rows of one [Number] each. A
// deletion therefore writes one row, no matter how many members have not read the message. A thread-only reply has its
// bit set from the start, because it does not count as unread either. So does a message that extends an import.
const (
	deletedPerRow  = 64
	deletedRowsMax = 1000   // rows read per count; the count is inexact only beyond 64,000 unread messages
	fullRowsMax    = 32_000 // further rows that have all bits set, as after a large extension of an import
)

// DeletedBit returns the row key and the bit mask for a message in the bitmap of deleted messages.
func DeletedBit(p *Prefix, no chat.MsgNo) (key []byte, bit Number) {
	return p.Numbered(KindDeleted, chat.Seq(no/deletedPerRow)), 1 << (no % deletedPerRow)
}

// CountDeleted returns the number of deleted messages and thread-only replies whose message number is greater than the
// parameter `after`.
func CountDeleted(r fsm.Reader, p *Prefix, after chat.MsgNo) (count uint64, err error) {
	first, bit := DeletedBit(p, after+1)
	left, full := deletedRowsMax, fullRowsMax
	err = Scan(r, first, p.Numbered(KindDeleted+1), func(key []byte, set Number) bool {
		if bytes.Equal(key, first) {
			set &^= bit - 1
		}
		count += uint64(bits.OnesCount64(uint64(set)))
		if set == ^Number(0) && full > 0 {
			full--
		} else {
			left--
		}
		return left > 0
	})
	return count, err
}

// LatestCounted returns the highest message number up to `no` that is not in the bitmap of deleted messages, or 0 if there is none. After
// a very long run of such messages, it returns the number at which it stopped.
func LatestCounted(r fsm.Reader, p *Prefix, no chat.MsgNo) (chat.MsgNo, error) {
	for range deletedRowsMax {
		var set Number
		key, bit := DeletedBit(p, no)
		if _, err := Get(r, key, &set); err != nil {
			return 0, err
		}
		first := no - no%deletedPerRow
		if counted := ^set & (bit | (bit - 1)); counted != 0 { // always true in the first row, because no message has the number 0
			return first + chat.MsgNo(bits.Len64(uint64(counted))-1), nil
		}
		no = first - 1
	}
	return no, nil
}
