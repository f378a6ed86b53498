package reads

import (
	"maps"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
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

func placeOfUser(u chat.UserID) Place { return PlaceOf(chat.ConvID(u)) } // user IDs are hashed like conversation IDs

// Update returns the list that [ReadList] would return for r, but reads only the rows that have changed. It returns l itself if there
// are none.
func (l *List) Update(r fsm.Reader, changes Changes) (*List, error) {
	user := placeOfUser(l.user)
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
