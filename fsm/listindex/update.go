package listindex

import (
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/shard"
)

// ItemsMax is the maximum number of items in an [Update].
const ItemsMax = 256

// Update stores entries in the indexes of users of one Raft group. The items of one user should be adjacent.
type Update struct{ Items []Item }

// Item is a new entry for a user's index. Its field Changed is ignored.
type Item struct {
	User chat.UserID
	Entry
}

// Sink is an [fsm.Sink] that is told when readers of a user's index have to act, before a view shows the change.
type Sink interface {
	ListIndexChanged(index uint64, user chat.UserID)
}

// Tag implements [fsm.Command].
func (Update) Tag() fsm.Tag { return fsm.TagUpdateListIndex }

// AppendBody implements [fsm.Command].
func (c Update) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *Update) Walk(f *fsm.Codec) {
	fsm.List(f, 1, &c.Items, ItemsMax, func(i *Item, f *fsm.Codec) {
		fsm.Text(f, 1, &i.User)
		fsm.Uint(f, 2, &i.Slot, shard.Slots-1)
		fsm.Uint(f, 3, &i.Version, math.MaxInt64)
		fsm.Bool(f, 4, &i.Active)
		fsm.Uint(f, 5, &i.NewestMS, math.MaxInt64)
		fsm.Uint(f, 6, &i.OldestMS, math.MaxInt64)
		fsm.Bool(f, 7, &i.Blocks)
		fsm.Uint(f, 8, &i.Unread, math.MaxInt64)
		fsm.Uint(f, 9, &i.Sealed, math.MaxInt64)
		fsm.Uint(f, 10, &i.Badge, math.MaxInt64)
		fsm.Uint(f, 11, &i.GroupBadge, math.MaxInt64)
		fsm.Uint(f, 12, &i.RecountMS, math.MaxInt64)
		if !i.valid() {
			f.Refuse()
		}
	})
}

// Apply applies an [Update]. It changes nothing if the slot of any user has left the Raft group.
func Apply(tx *fsm.Tx, c Update) (fsm.Result, error) {
	if slices.ContainsFunc(c.Items, func(i Item) bool { return !tx.Serves(string(i.User)) }) {
		return tx.Moved(), nil
	}
	for items := c.Items; len(items) > 0; {
		user := items[0].User
		x, err := Read(tx.W, tx.Group, user)
		if err != nil {
			return fsm.Result{}, err
		}
		seq, changed := x.Seq, false
		for ; len(items) > 0 && items[0].User == user; items = items[1:] {
			changed = x.put(items[0].Entry) || changed
		}
		if !changed {
			continue
		}
		k := key(tx.Group, user)
		if err := tx.W.Set(k, fsm.AppendChecksum(k, flat.Encode(nil, x.Walk))); err != nil {
			return fsm.Result{}, err
		}
		if sink, ok := tx.Sink.(Sink); ok && x.Seq != seq {
			sink.ListIndexChanged(tx.Index, user)
		}
	}
	return fsm.Result{}, nil
}
