package reads

import (
	"bytes"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// ListUpdate incrementally builds a new [List] from an old one and the keys that have been written since. It relies on a
// property of the state machine: a list item changes only if the conversation's [rows.Head] row, or one of the user's read
// state or mention rows, is written.
type ListUpdate struct {
	old             List
	marks, mentions []byte // the key prefixes of the user's read state and mention rows

	stale         map[Place]bool
	convs         []chat.ConvID // the IDs of the conversations in the field `stale`
	staleMentions bool
}

// Update starts an incremental update of the list.
func (l *List) Update() *ListUpdate {
	return &ListUpdate{
		old: *l, marks: rows.MarkKey(nil, l.group, l.user, ""), mentions: rows.MentionKey(l.group, l.user, rows.Mention{}),
		stale: make(map[Place]bool),
	}
}

// Written records that a storage key in the Raft group was set or deleted.
func (u *ListUpdate) Written(key []byte) {
	switch key[fsm.GroupBytes] {
	case fsm.AreaFeed:
		at := Place(key[fsm.GroupBytes+1:])
		if conv, ok := u.byPlace()[at]; ok {
			u.note(at, conv)
		}
	case fsm.AreaMark:
		if id, ok := bytes.CutPrefix(key, u.marks); ok {
			conv := chat.ConvID(id)
			u.note(PlaceOf(conv), conv)
		}
	case fsm.AreaMention:
		u.staleMentions = u.staleMentions || bytes.HasPrefix(key, u.mentions)
	}
}

func (u *ListUpdate) note(at Place, conv chat.ConvID) {
	if !u.stale[at] {
		u.stale[at] = true
		u.convs = append(u.convs, conv)
	}
}

func (u *ListUpdate) byPlace() map[Place]chat.ConvID {
	l := &u.old
	if l.byPlace == nil {
		l.byPlace = make(map[Place]chat.ConvID, len(l.items))
		for _, c := range l.items {
			l.byPlace[c.At] = c.Conv
		}
	}
	return l.byPlace
}

// Finish completes the incremental update of a user's conversation list. It rereads only the changed rows from r, and returns
// the same list that a full read with [ReadList] would return.
func (u *ListUpdate) Finish(r fsm.Reader) (*List, error) {
	old := u.old
	if len(u.convs) == 0 && !u.staleMentions {
		return &old, nil
	}
	l := &List{group: old.group, user: old.user, byPlace: old.byPlace}
	if !u.staleMentions {
		l.mentions = old.mentions
	}
	var fresh []*Listed
	for _, conv := range u.convs {
		k, ok, err := rows.ReadMark(r, l.group, l.user, conv)
		if err != nil {
			return nil, err
		}
		if ok {
			fresh = append(fresh, listedOf(conv, &k))
		}
	}
	if err := readHeads(r, l.group, l.user, fresh); err != nil {
		return nil, err
	}
	kept := slices.DeleteFunc(slices.Clone(old.items), func(c *Listed) bool { return u.stale[c.At] })
	l.items = make([]*Listed, 0, len(kept)+len(fresh))
	for _, c := range fresh {
		n := seek(kept, c.Place())
		l.items, kept = append(append(l.items, kept[:n]...), c), kept[n:]
		if l.byPlace[c.At] == "" { // a new conversation; older lists share the map, so discard the map instead of modifying it
			l.byPlace = nil
		}
	}
	l.items = append(l.items, kept...)
	return l, l.summarize(r)
}

// Bytes returns the approximate memory used by the list.
func (l *List) Bytes() int {
	const itemBytes, mentionsBytes = 370, 200 // both per conversation; mentionsBytes excludes the sequence numbers
	n := itemBytes*len(l.items) + l.textBytes
	if l.mentions != nil {
		n += mentionsBytes*len(l.mentions) + 16*MentionsCounted
	}
	return n
}
