package rows

import (
	"math/bits"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/merkle"
)

// Summary is a row with a copy of the state that is needed to append an entry, apart from the state in the conversation's
// [Head]. The original rows are scattered among the messages, across several blocks and tables of the storage engine, whereas
// hundreds of summaries fit into one block. Summaries exist at feature level 3 or later. They contain no text, and no
// [Seed] of feature level 6 or later, because old versions of a summary exist in every level of the store and are expensive to purge.
type Summary struct {
	Seq   chat.Seq // the entry that Peaks, Seed and IDState refer to, which may not be the latest
	Peaks []merkle.Hash
	Seed  Seed
	IDState
	Conv Conv // always current, but without text fields; zero if the main row must be read instead
}

func (s *Summary) walk(c *flat.Codec) {
	flat.Uint(c, &s.Seq)
	flat.Hashes(c, &s.Peaks, merkle.LevelsMax)
	s.IDState.walk(c, FormCheckpoint)
	seeded := !s.Seed.IsZero()
	c.Flags(&seeded, &s.Conv.Abridged)
	if seeded {
		c.Fixed(s.Seed.Secret[:])
	}
	if c.More(s.Conv.ID != "") {
		s.Conv.walk(c)
	}
}

// Summarize returns a conversation's [Summary], which shares memory with the arguments. Unless abridge is true, which requires feature
// level 6, the summary of a conversation with a topic, an avatar or custom data has no copy of the main row.
func Summarize(conv *Conv, t *Tail, abridge bool) Summary {
	s := Summary{Seq: t.Seq, Peaks: t.Tree.Peaks(), IDState: t.IDState}
	if t.Seed.InSummary() {
		s.Seed = t.Seed
	}
	hasText := conv.Abridged || conv.Topic != "" || conv.Avatar != "" || conv.Data != ""
	if !conv.Deleted && (abridge || !hasText) {
		s.Conv = *conv
		s.Conv.Title, s.Conv.Topic, s.Conv.Avatar, s.Conv.Data, s.Conv.Abridged = "", "", "", "", hasText
	}
	return s
}

// SummaryKey appends the key of a conversation's summary.
func (p *Prefix) SummaryKey(dst []byte) []byte {
	dst = append(dst, p[:]...)
	dst[len(dst)-PrefixBytes+fsm.GroupBytes] = fsm.AreaSummary
	return dst
}

// ReadSummary reads a conversation's [Summary], the row that speeds up loading the conversation. It returns the zero Summary if
// there is none.
func ReadSummary(r fsm.Reader, p *Prefix) (s Summary, err error) {
	key := p.SummaryKey(nil)
	if _, err = Get(r, key, &s); err == nil && len(s.Peaks) != bits.OnesCount64(uint64(s.Seq)) {
		err = malformed(key)
	}
	return s, err
}

// ReadConv is like the function [ReadConv], but avoids the read if the summary has a copy of the main row. That copy may be abridged.
func (s *Summary) ReadConv(r fsm.Reader, p *Prefix, conv []byte, head *Head) (row Conv, ok, taken bool, err error) {
	if s.Conv.ID == "" || string(s.Conv.ID) != string(conv) {
		return ReadConv(r, p, conv)
	}
	row = s.Conv
	row.Title = head.Card.Title
	return row, true, false, nil
}

// LoadTail is like the function [LoadTail], but avoids all reads if the summary is up to date with the latest entry.
func (s *Summary) LoadTail(r fsm.Reader, p *Prefix, conv chat.ConvID, head *Head) (*Tail, error) {
	if s.Seq == 0 || s.Seq != head.Newest.Seq {
		return LoadTail(r, p, conv, head.Newest.Seq)
	}
	tree, _ := merkle.Restore(uint64(s.Seq), s.Peaks) // ReadSummary has validated the number of peaks
	return &Tail{
		Prefix: *p, ConvID: conv, HeadInfo: head.Newest, Tree: tree, Seed: s.Seed,
		IDState: s.IDState, SavedMax: s.IDTimeMax, Partial: s.Seq%CheckpointEvery != 0,
	}, nil
}
