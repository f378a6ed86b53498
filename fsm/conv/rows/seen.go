package rows

import (
	"encoding/binary"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/flat"
)

// SeenMessages is the set of messages after a member's read position that the member has seen, for example by opening a mention. They no
// longer count as mentions or as unread replies, although the messages before them stay unread.
//
// It holds sequence numbers in ascending order. It is a string so that a [Mark] can be copied and compared.
type SeenMessages string

// SeenMax is the largest number of [SeenMessages]. Further messages keep counting until the read position passes them.
const SeenMax = 100

const seenItemBytes = 8

// Walk encodes or decodes the set.
func (s *SeenMessages) Walk(c *flat.Codec) {
	flat.Str(c, (*string)(s), SeenMax*seenItemBytes)
	c.Require(len(*s)%seenItemBytes == 0)
}

// List returns the messages in ascending order.
func (s SeenMessages) List() (list []chat.Seq) {
	for item := range slices.Chunk([]byte(s), seenItemBytes) {
		list = append(list, LastSeq(item))
	}
	return list
}

// split returns the messages up to seq, and those after it.
func (s SeenMessages) split(seq chat.Seq) (upTo, after SeenMessages) {
	end := 0
	for end < len(s) && LastSeq([]byte(s[end:end+seenItemBytes])) <= seq {
		end += seenItemBytes
	}
	return s[:end], s[end:]
}

// Has reports whether the set contains a message.
func (s SeenMessages) Has(seq chat.Seq) bool {
	upTo, _ := s.split(seq)
	return upTo != "" && LastSeq([]byte(upTo[len(upTo)-seenItemBytes:])) == seq
}

// With adds a message, unless the set is full.
func (s SeenMessages) With(seq chat.Seq) SeenMessages {
	if s.Has(seq) || len(s) == SeenMax*seenItemBytes {
		return s
	}
	upTo, after := s.split(seq)
	return upTo + SeenMessages(binary.BigEndian.AppendUint64(nil, uint64(seq))) + after
}

// After removes the messages up to seq.
func (s SeenMessages) After(seq chat.Seq) SeenMessages {
	_, after := s.split(seq)
	return after
}

// Progress is what a member has seen of a conversation's main timeline.
type Progress struct {
	Read chat.Seq
	Seen SeenMessages
}

// Unseen reports whether a message in the main timeline still needs the member's attention.
func (p Progress) Unseen(seq chat.Seq) bool { return seq > p.Read && !p.Seen.Has(seq) }

// Progress returns what the member has seen.
func (k *Mark) Progress() Progress { return Progress{k.Read, k.Seen} }
