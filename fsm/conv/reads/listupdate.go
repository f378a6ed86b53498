package reads

import (
	"maps"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
)

// Changes reports which rows may have been written since a [List] was read. Conversations and users are identified by their key prefixes.
// The three methods together must cover every row that [ScanList] reads.
type Changes interface {
	// Conversation covers the head row and all other rows that have the conversation's prefix.
	Conversation(place [16]byte) bool
	// ReadStates returns the conversations in which the user's read state row was written. It may fail if there are more than `most`.
	ReadStates(user [16]byte, most int) (convs []string, ok bool)
	Mentions(user [16]byte) bool
}

// Update returns the list that [ReadList] would return for r, but reads only the rows that have changed. It returns l itself if there
// are none.
func (l *List) Update(r fsm.Reader, changes Changes) (*List, error) {
	user := PlaceOf(chat.ConvID(l.user)) // user IDs are hashed like conversation IDs
	marks, ok := changes.ReadStates(user, len(l.items)+longList)
	if !ok {
		return ScanList(r, l.group, l.user)
	}
	stale := make(map[chat.ConvID]bool)
	for _, conv := range marks {
		stale[chat.ConvID(conv)] = true
	}
	for _, c := range l.items {
		if changes.Conversation(c.At) {
			stale[c.Conv] = true
		}
	}
	next := &List{group: l.group, user: l.user}
	if !changes.Mentions(user) {
		if len(stale) == 0 {
			return l, nil
		}
		next.mentions = l.mentions
	}
	fresh, err := l.reread(r, slices.Sorted(maps.Keys(stale)))
	if err != nil {
		return nil, err
	}
	kept := slices.DeleteFunc(slices.Clone(l.items), func(c *Listed) bool { return stale[c.Conv] })
	next.items = make([]*Listed, 0, len(kept)+len(fresh))
	for _, c := range fresh {
		n := seek(kept, c.Place())
		next.items, kept = append(append(next.items, kept[:n]...), c), kept[n:]
	}
	next.items = append(next.items, kept...)
	return next, next.summarize(r)
}

// reread returns the current items, in list order, of those conversations in which the user has a read state row.
func (l *List) reread(r fsm.Reader, convs []chat.ConvID) ([]*Listed, error) {
	items := make([]*Listed, 0, len(convs))
	for _, conv := range convs {
		k, ok, err := rows.ReadMark(r, l.group, l.user, conv)
		if err != nil {
			return nil, err
		}
		if ok {
			items = append(items, listedOf(conv, &k))
		}
	}
	return items, readHeads(r, l.group, l.user, items)
}

// Bytes returns the approximate memory used by the list.
func (l *List) Bytes() int {
	const itemBytes, mentionsBytes = 320, 200 // both per conversation; mentionsBytes excludes the sequence numbers
	n := itemBytes*len(l.items) + l.textBytes
	if l.mentions != nil {
		n += mentionsBytes*len(l.mentions) + 16*MentionsCounted
	}
	return n
}

// Pack encodes the list in about a quarter of its memory, without pointers. The format is never stored or sent.
func (l *List) Pack() []byte {
	var room [1024]byte
	c := flat.Writer(room[:0])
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

// UnpackList decodes the result of [List.Pack].
func UnpackList(packed []byte, group uint32, user chat.UserID) (l *List, ok bool) {
	l = &List{group: group, user: user}
	ok = flat.Decode(packed, func(c *flat.Codec) {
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
	l.total()
	return l, ok
}

func (c *Listed) walk(f *flat.Codec) {
	c.FeedRow.walk(f)
	f.Fixed(c.At[:])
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
}
