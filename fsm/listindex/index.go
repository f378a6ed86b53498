// Package listindex stores the list index: for each user, one row in the user's Raft group that says which slots have conversations of the
// user, and which of those slots are active. A conversation list then reads only the Raft groups that can contribute to it.
//
// The index is derived data. Package service/listindexer keeps it current, and ADR 0127 has the design and the safety argument.
package listindex

import (
	"cmp"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/shard"
)

// Entry describes the conversations that a user has in one slot.
type Entry struct {
	Slot shard.Slot

	// Version is a version of the slot (see [fsm.SlotOwnership.Base]). The entry reflects at least the state at that version, and is replaced
	// only by an entry with a higher one.
	Version uint64
	// Changed is the value of [Index.Seq] after the last update that a reader has to act on.
	Changed uint64

	// An active slot changes without updates of the index, so readers always ask its Raft group. It has no Summary.
	Active bool
	Summary
}

// Summary is what a reader needs to know about dormant conversations in order not to read them.
type Summary struct {
	NewestMS, OldestMS int64 // the range of the rows' times; 0 if a complete list has no row in this slot
	Blocks             bool  // the user has blocked someone in a direct conversation

	Unread uint64
	Sealed uint64 // the part of Unread that is in end-to-end encrypted conversations

	Badge      uint64 // unread messages that count for the badge of a push notification
	GroupBadge uint64 // those that count in addition, if the user's default is to be notified of all messages in group conversations
	RecountMS  int64  // from this time on, the two badge counts are incomplete; 0 for never
}

func (e *Entry) walk(c *flat.Codec) {
	slot, spanMS := uint32(e.Slot), e.NewestMS-e.OldestMS
	listed, counted := e.NewestMS != 0, e.Unread != 0 || e.Badge != 0 || e.GroupBadge != 0 || e.RecountMS != 0
	flat.Count(c, &slot, shard.Slots-1)
	flat.Uint(c, &e.Version)
	flat.Uint(c, &e.Changed)
	c.Flags(&e.Active, &e.Blocks, &listed, &counted)
	if listed {
		flat.Uint(c, &e.NewestMS)
		flat.Uint(c, &spanMS)
	}
	if counted {
		flat.Uint(c, &e.Unread)
		flat.Uint(c, &e.Sealed)
		flat.Uint(c, &e.Badge)
		flat.Uint(c, &e.GroupBadge)
		flat.Uint(c, &e.RecountMS)
	}
	e.Slot, e.OldestMS = shard.Slot(slot), e.NewestMS-spanMS
	c.Require(e.valid())
}

func (e *Entry) valid() bool {
	return e.OldestMS >= 0 && e.OldestMS <= e.NewestMS && e.Sealed <= e.Unread && (!e.Active || e.Summary == Summary{})
}

// Index is the list index of one user. It has no IDs and no text, and takes about 17 bytes per slot.
type Index struct {
	Seq     uint64  // counts the updates that readers have to act on; at least 1
	Entries []Entry // in ascending order of their slots
}

// Walk encodes or decodes the index.
func (x *Index) Walk(c *flat.Codec) {
	flat.Uint(c, &x.Seq)
	for i := range flat.List(c, &x.Entries, shard.Slots) {
		x.Entries[i].walk(c)
		c.Require(x.Entries[i].Changed <= x.Seq && (i == 0 || x.Entries[i-1].Slot < x.Entries[i].Slot))
	}
}

// put stores an entry unless it is outdated, and reports whether it did.
func (x *Index) put(e Entry) bool {
	at, found := slices.BinarySearchFunc(x.Entries, e.Slot, func(e Entry, s shard.Slot) int { return cmp.Compare(e.Slot, s) })
	if !found {
		x.Entries = slices.Insert(x.Entries, at, Entry{})
	}
	old := &x.Entries[at]
	if found && e.Version <= old.Version {
		return false
	}
	e.Changed = old.Changed
	if !e.Active || !old.Active {
		x.Seq++
		e.Changed = x.Seq
	}
	*old = e
	return true
}

func key(group uint32, user chat.UserID) []byte {
	return fsm.PlaceKey(group, fsm.AreaListIndex, string(user))
}

// Read returns a user's index, which is empty if none is stored.
func Read(r fsm.Reader, group uint32, user chat.UserID) (Index, error) {
	k := key(group, user)
	val, ok, err := r.Get(k)
	if err != nil || !ok {
		return Index{Seq: 1}, err
	}
	return decode(k, val)
}

func decode(key, val []byte) (x Index, err error) {
	body, err := fsm.VerifyChecksum(key, val)
	if err == nil && !flat.Decode(body, x.Walk) {
		err = chat.E("read list index", chat.Corrupt, "a user's stored list index is malformed", nil)
	}
	return x, err
}

// Verify checks that all indexes of a Raft group can be decoded.
func Verify(r fsm.Reader, group uint32) error {
	return r.Scan(fsm.AppendPrefix(nil, group, fsm.AreaListIndex), fsm.AppendPrefix(nil, group, fsm.AreaListIndex+1), false, func(k, val []byte) (bool, error) {
		_, err := decode(k, val)
		return true, err
	})
}
