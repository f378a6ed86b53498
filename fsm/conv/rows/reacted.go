package rows

import (
	"encoding/binary"
	"iter"

	"github.com/chatnode/chatnode/chat"
)

// ReactedMessages lists a member's messages in one conversation that have reactions which the member has not marked as read. Each has the
// entry of its latest reaction, and they are in the order of those entries.
//
// It is a string so that a [Mark] can be copied and compared. It is not tied to the read position, because the end of a conversation can
// be on the screen without the message that a reaction belongs to.
type ReactedMessages string

// ReactedMax is the number of [ReactedMessages] beyond which the one with the oldest reaction is dropped.
const ReactedMax = 20

const reactedItemBytes = 16

// All returns each message with its latest reaction.
func (r ReactedMessages) All() iter.Seq2[chat.Seq, chat.Seq] {
	return func(yield func(message, reaction chat.Seq) bool) {
		for rest := []byte(r); len(rest) > 0; rest = rest[reactedItemBytes:] {
			if !yield(chat.Seq(binary.BigEndian.Uint64(rest)), chat.Seq(binary.BigEndian.Uint64(rest[8:]))) {
				return
			}
		}
	}
}

// Latest returns the entry of the latest reaction, or 0 if the list is empty.
func (r ReactedMessages) Latest() chat.Seq {
	if r == "" {
		return 0
	}
	return LastSeq([]byte(r[len(r)-8:]))
}

// With records a reaction, which must be later than all others.
func (r ReactedMessages) With(message, reaction chat.Seq) ReactedMessages {
	r = r.Without(message, reaction) + reactedItem(message, reaction)
	return r[max(0, len(r)-ReactedMax*reactedItemBytes):]
}

// Without removes a message, or every message if `target` is 0, unless it has a reaction after the entry `upTo`.
func (r ReactedMessages) Without(target, upTo chat.Seq) (kept ReactedMessages) {
	for message, reaction := range r.All() {
		if reaction > upTo || target != 0 && message != target {
			kept += reactedItem(message, reaction)
		}
	}
	return kept
}

func reactedItem(message, reaction chat.Seq) ReactedMessages {
	return ReactedMessages(binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, uint64(message)), uint64(reaction)))
}
