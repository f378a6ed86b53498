package reads

import (
	"maps"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
)

// PackedList is a [List] in about a third of its memory, without pointers. The format is never stored or sent.
type PackedList []byte

// Pack encodes the list.
func (l *List) Pack() PackedList {
	var room [1024]byte
	c := flat.Writer(room[:0])
	l.walkTotals(c)
	flat.List(c, &l.items, math.MaxInt)
	for _, item := range l.items {
		item.walk(c)
	}
	if l.mentions != nil {
		convs := slices.Sorted(maps.Keys(l.mentions))
		flat.Str8s(c, &convs, MentionsCounted)
		for _, conv := range convs {
			flat.Uints(c, new(l.mentions[conv]), MentionsCounted)
		}
	}
	return slices.Clone(c.Bytes())
}

// Unpack decodes the list.
func (p PackedList) Unpack(group uint32, user chat.UserID) (l *List, ok bool) {
	l = &List{group: group, user: user}
	ok = flat.Decode(p, func(c *flat.Codec) {
		l.walkTotals(c)
		items := make([]Listed, flat.List(c, &l.items, math.MaxInt))
		for i := range items {
			l.items[i] = &items[i]
			items[i].walk(c)
		}
		if !c.More(false) {
			return
		}
		var convs []chat.ConvID
		flat.Str8s(c, &convs, MentionsCounted)
		l.mentions = make(map[chat.ConvID][]chat.Seq, len(convs))
		for _, conv := range convs {
			var seqs []chat.Seq
			flat.Uints(c, &seqs, MentionsCounted)
			l.mentions[conv] = seqs
		}
	})
	return l, ok
}

func (l *List) walkTotals(c *flat.Codec) {
	flat.Uint(c, &l.version)
	flat.Uint(c, &l.unread)
	flat.Uint(c, &l.sealed)
	flat.Count(c, &l.textBytes, math.MaxInt)
	flat.Str8s(c, &l.blocked, BlockedMax)
}

func (c *Listed) walk(f *flat.Codec) {
	f.Fixed(c.At[:])
	c.FeedRow.walk(f)
	c.card.Walk(f)
	flat.Str(f, &c.card.Picture, chat.PictureVersionBytes)
	flat.Uint(f, &c.cardIndex)
	f.Flags(&c.mentioned, &c.behind, &c.called)
	flat.Uint(f, &c.liftedMS)
	flat.Uint(f, &c.answerMS)
	for i := range flat.List(f, &c.calls, rows.CallsCounted) {
		flat.Uint(f, &c.calls[i].TimeMS)
		flat.Str8(f, &c.calls[i].Conv)
		flat.Uint(f, &c.calls[i].Seq)
	}
	for i := range flat.List(f, &c.replies, rows.ThreadsCounted) {
		flat.Uints(f, &c.replies[i], math.MaxInt)
	}
}
