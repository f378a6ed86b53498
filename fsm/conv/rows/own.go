package rows

import (
	"encoding/binary"
	"math/bits"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// OwnMessages is the set of messages that a member has sent after their read position. They do not count as unread for that member.
//
// Like the set of deleted messages ([DeletedBit]), it is a sparse bitmap over message numbers. It consists of blocks in ascending order, each
// with its number and its bits. It is a string so that a [Mark] can be copied and compared.
type OwnMessages string

const (
	ownBlockBytes = 16
	ownBytesMax   = 32 * ownBlockBytes // beyond it, the oldest block is dropped, and its messages count as unread
)

// first returns the first block, as the lowest message number that it can contain and its bits.
func (o OwnMessages) first() (chat.MsgNo, uint64) {
	block := []byte(o[:ownBlockBytes])
	return chat.MsgNo(binary.BigEndian.Uint64(block)), binary.BigEndian.Uint64(block[8:])
}

func ownBlock(start chat.MsgNo, set uint64) OwnMessages {
	return OwnMessages(binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, uint64(start)), set))
}

// With adds a message, which must be later than all others in the set.
func (o OwnMessages) With(no chat.MsgNo) OwnMessages {
	start, set := no-no%deletedPerRow, uint64(1)<<(no%deletedPerRow)
	if last := len(o) - ownBlockBytes; last >= 0 {
		if lastStart, lastSet := o[last:].first(); lastStart == start {
			o, set = o[:last], set|lastSet
		}
	}
	o += ownBlock(start, set)
	return o[max(0, len(o)-ownBytesMax):]
}

// After removes the messages up to the number `no`.
func (o OwnMessages) After(no chat.MsgNo) OwnMessages {
	for ; o != ""; o = o[ownBlockBytes:] {
		start, set := o.first()
		if start > no {
			break
		}
		read := no - start + 1
		if set = set >> read << read; set != 0 {
			return ownBlock(start, set) + o[ownBlockBytes:]
		}
	}
	return o
}

// CountUndeleted returns the number of messages in the set that [CountDeleted] does not count.
func (o OwnMessages) CountUndeleted(r fsm.Reader, p *Prefix) (count uint64, _ error) {
	for ; o != ""; o = o[ownBlockBytes:] {
		start, set := o.first()
		key, _ := DeletedBit(p, start)
		var deleted Number
		if _, err := Get(r, key, &deleted); err != nil {
			return 0, err
		}
		count += uint64(bits.OnesCount64(set &^ uint64(deleted)))
	}
	return count, nil
}

// Latest returns the highest message number in the set, or 0 if it is empty.
func (o OwnMessages) Latest() chat.MsgNo {
	if o == "" {
		return 0
	}
	start, set := o[len(o)-ownBlockBytes:].first()
	return start + chat.MsgNo(bits.Len64(set)) - 1
}
